using Daybook.Jobs;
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
    private readonly Promise<bool> _concluded = new(book.Scheduler);
    private Job? _job;
    private string?[]? _checked;
    private int _failures;

    /// <inheritdoc cref="KeyStoreCheck.Refusal"/>
    public Func<DaybookException?> WrongKeyStore { private get; init; } = static () => null;

    /// <summary>The checks of the engine's features. A new <see cref="IOpeningCheck"/> is listed here.</summary>
    public static OpeningChecks For(
        CheckedBook book, IEnumerable<(string Name, Type Class)> consumers, bool mayLackKeys, ILogger logger, CancellationToken closing)
    {
        var keyStore = KeyStoreCheck.Attach(book, mayLackKeys, logger, closing);
        IOpeningCheck[] keys = keyStore is null ? [] : [keyStore];
        IOpeningCheck[] stored = [new UniqueCheck(book, logger), new StoredMarksCheck(book, logger)];
        return new([.. keys, .. stored, new DeclaredCategories(book, consumers)], book, logger, closing)
        {
            WrongKeyStore = () => keyStore?.Refusal,
        };
    }

    /// <param name="jobs">The book's supervisor.</param>
    /// <param name="ownedAsync">Waits until this process serves the book.</param>
    public void Start(JobSupervisor jobs, Func<CancellationToken, Task> ownedAsync)
    {
        var options = new JobOptions("opening-checks")
        {
            Time = book.Time, Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)), StuckAfter = TimeSpan.FromMinutes(2),
            LogFailure = static _ => { }, // the step knows which failures are expected
        };
        _job = jobs.Start(options, (job, token) => StepAsync(job, ownedAsync, token), closing);
        book.Models.Changed += _job.Wake;
    }

    /// <summary>Waits, for a limited time, until an attempt completes or fails permanently.</summary>
    /// <exception cref="DaybookException">The key store belongs to another book.</exception>
    public async Task WaitAsync(TimeSpan limit)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(closing);
        await Task.WhenAny(_concluded.Task, book.Scheduler.DelayAsync(limit, book.Time, waiting.Token)).ConfigureAwait(false);
        waiting.Cancel();
        if (WrongKeyStore() is { } refusal)
            throw refusal;
        if (!_concluded.IsSettled && !closing.IsCancellationRequested)
            LogContinuing(logger);
    }

    public async ValueTask DisposeAsync()
    {
        if (_job is { } job)
        {
            book.Models.Changed -= job.Wake;
            await job.DisposeAsync().ConfigureAwait(false);
        }
        foreach (var check in checks.OfType<IAsyncDisposable>())
            await check.DisposeAsync().ConfigureAwait(false);
    }

    private async ValueTask<NextRun> StepAsync(Job job, Func<CancellationToken, Task> ownedAsync, CancellationToken token)
    {
        if (_checked is null && _failures == 0)
        {
            job.Progress.Idle();
            await ownedAsync(token).ConfigureAwait(false);
        }
        job.Progress.Begin("checking keys and unique values");
        var model = book.Models.Now;
        var inputs = Array.ConvertAll(checks, check => check.InputOf(model));
        if (_checked is null || _failures > 0 || !inputs.SequenceEqual(_checked))
            await CheckAsync(token).ConfigureAwait(false);
        (_checked, _failures) = (inputs, 0);
        _concluded.TrySetResult(true);
        return NextRun.WhenWoken;
    }

    private async Task CheckAsync(CancellationToken token)
    {
        try
        {
            foreach (var check in checks)
            {
                if (!await check.RunAsync(token).ConfigureAwait(false))
                    break;
            }
        }
        catch (Exception e) when (!closing.IsCancellationRequested)
        {
            var isPermanent = e is DaybookException { IsTransient: false };
            if (++_failures > 2 || isPermanent) // partitions of a cluster that is starting have no owner for a moment
                LogFailed(logger, ExceptionText.Of(e));
            if (isPermanent)
                _concluded.TrySetResult(true);
            throw;
        }
    }

    [LoggerMessage(1225, LogLevel.Warning, "The check of keys and unique values failed and will be tried again: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(1226, LogLevel.Information, "The check of keys and unique values continues in the background")]
    private static partial void LogContinuing(ILogger logger);
}
