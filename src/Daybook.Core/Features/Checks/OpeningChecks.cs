using Daybook.Core.Model;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Runs the checks of a book that has just opened. The start waits a few seconds for the result, which is enough unless a large book has to
/// be read. After that the checks continue in the background, and are retried until they complete.
/// </summary>
/// <param name="checks">Run in this order.</param>
/// <param name="book">The book.</param>
/// <param name="logger">Receives failures.</param>
/// <param name="closing">Cancelled when the book is closed.</param>
internal sealed partial class OpeningChecks(IOpeningCheck[] checks, CheckedBook book, ILogger logger, CancellationToken closing)
    : IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly Promise<bool> _concluded = new(book.Scheduler);
    private readonly Signal _modelChanged = new(book.Scheduler);
    private Task _running = Task.CompletedTask;

    /// <summary>The checks of the engine's features. A new <see cref="IOpeningCheck"/> is listed here.</summary>
    public static OpeningChecks For(CheckedBook book, bool mayLackKeys, ILogger logger, CancellationToken closing)
    {
        IOpeningCheck[] keys = KeyStoreCheck.Attach(book, mayLackKeys, logger, closing) is { } check ? [check] : [];
        IOpeningCheck[] stored = [new RenamedStates(book, logger), new UniqueCheck(book, logger), new StoredMarksCheck(book, logger)];
        return new([new ExposedKeyCheck(book, logger), .. keys, .. stored], book, logger, closing);
    }

    /// <param name="ownedAsync">Waits until this process serves the book.</param>
    public void Start(Func<CancellationToken, Task> ownedAsync)
    {
        book.Models.Changed += _modelChanged.Raise;
        _running = RunAsync(ownedAsync);
    }

    /// <summary>Waits, for a limited time, until an attempt completes or fails permanently.</summary>
    /// <exception cref="DaybookException">The book must not be used as it is configured.</exception>
    public async Task WaitAsync(TimeSpan limit)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(closing);
        await Task.WhenAny(_concluded.Task, book.Scheduler.DelayAsync(limit, book.Time, waiting.Token)).ConfigureAwait(false);
        waiting.Cancel();
        if (checks.Select(check => check.Refusal).FirstOrDefault(found => found is not null) is { } refusal)
            throw refusal;
        if (!_concluded.IsSettled && !closing.IsCancellationRequested)
            LogContinuing(logger);
    }

    public async ValueTask DisposeAsync()
    {
        book.Models.Changed -= _modelChanged.Raise;
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var check in checks.OfType<IAsyncDisposable>())
            await check.DisposeAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(Func<CancellationToken, Task> ownedAsync)
    {
        await book.Scheduler.YieldAsync().ConfigureAwait(false);
        await ownedAsync(closing).ConfigureAwait(false);
        while (true)
        {
            var inputs = InputsOf(book.Models.Now);
            for (var failures = 1; !await TryAsync(failures).ConfigureAwait(false); failures++)
                await book.Scheduler.DelayAsync(s_pause * Math.Min(failures, 60), book.Time, closing).ConfigureAwait(false);
            _concluded.TrySetResult(true);
            if (!book.Models.MayChange)
                return;
            await _modelChanged.WaitForAsync(() => !InputsOf(book.Models.Now).SequenceEqual(inputs), closing).ConfigureAwait(false);
        }
    }

    private string?[] InputsOf(BookModel model) => Array.ConvertAll(checks, check => check.InputOf(model));

    private async Task<bool> TryAsync(int attempt)
    {
        try
        {
            foreach (var check in checks)
            {
                if (!await check.RunAsync(closing).ConfigureAwait(false))
                    break;
            }
            return true;
        }
        catch (Exception e) when (!closing.IsCancellationRequested)
        {
            var isPermanent = e is DaybookException { IsTransient: false };
            if (isPermanent || attempt > 2) // partitions of a cluster that is starting have no owner for a moment
                LogFailed(logger, ExceptionText.Of(e));
            if (isPermanent)
                _concluded.TrySetResult(true);
            return false;
        }
    }

    [LoggerMessage(1225, LogLevel.Warning, "The check of keys and unique values failed and will be tried again: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(1226, LogLevel.Warning, "The check of keys and unique values continues in the background")]
    private static partial void LogContinuing(ILogger logger);
}
