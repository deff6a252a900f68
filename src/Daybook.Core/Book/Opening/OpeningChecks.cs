using Daybook.Core.Features;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Compares a book that has just opened with its key store, its categories and its unique properties. The start waits a few seconds for the
/// result, which is enough unless a large book has to be read. After that the checks continue in the background, and are retried until
/// they end.
/// </summary>
internal sealed partial class OpeningChecks : IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly CheckedBook _book;
    private readonly ILogger _logger;
    private readonly CancellationToken _closing;
    private readonly SubjectKeyRing? _ring;
    private readonly KeyStoreCheck? _keys;
    private readonly Promise<bool> _tried;
    private volatile DaybookException? _refusal;
    private Task _running = Task.CompletedTask;

    /// <summary>Guards the keys from now on.</summary>
    public OpeningChecks(CheckedBook book, bool mayLackKeys, ILogger logger, CancellationToken closing)
    {
        (_book, _logger, _closing, _tried) = (book, logger, closing, new(book.Scheduler));
        _ring = book.Models.First.Codec.Personal.Keys;
        _keys = _ring is null ? null : new KeyStoreCheck(book, _ring, logger, closing) { MayLackKeys = mayLackKeys };
        _ring?.Attach(_keys!);
    }

    /// <param name="ownedAsync">Waits until this process serves the book.</param>
    public void Start(Func<CancellationToken, Task> ownedAsync) => _running = RunAsync(ownedAsync);

    /// <summary>Waits for the first attempt, for a limited time.</summary>
    /// <exception cref="DaybookException">The book must not be used as it is configured.</exception>
    public async Task WaitAsync(TimeSpan limit)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(_closing);
        await Task.WhenAny(_tried.Task, _book.Scheduler.DelayAsync(limit, _book.Time, waiting.Token)).ConfigureAwait(false);
        waiting.Cancel();
        if ((_refusal ?? _keys?.Refusal) is { } refusal)
            throw refusal;
        if (!_tried.IsSettled && !_closing.IsCancellationRequested)
            LogContinuing(_logger);
    }

    public async ValueTask DisposeAsync()
    {
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_keys is null)
            return;
        await _keys.EndAsync().ConfigureAwait(false);
        _ring!.Detach(_keys);
    }

    private async Task RunAsync(Func<CancellationToken, Task> ownedAsync)
    {
        await _book.Scheduler.YieldAsync().ConfigureAwait(false);
        await ownedAsync(_closing).ConfigureAwait(false);
        while (true)
        {
            var code = CodeNow();
            for (var failures = 1; !await TryAsync(failures).ConfigureAwait(false); failures++)
                await _book.Scheduler.DelayAsync(s_pause * Math.Min(failures, 60), _book.Time, _closing).ConfigureAwait(false);
            if (!_book.Models.MayChange)
                return;
            while (CodeNow() == code) // until a plugin brings other unique values or the first personal data
                await _book.Scheduler.DelayAsync(s_pause, _book.Time, _closing).ConfigureAwait(false);
        }
    }

    private (string? Unique, bool HasPersonalData) CodeNow() =>
        (UniqueCheck.BuildOf(_book.Models.Now), _book.Models.Now.Codec.Transforms);

    private async Task<bool> TryAsync(int attempt)
    {
        try
        {
            await FindExposedAsync().ConfigureAwait(false);
            await (_keys?.RunAsync() ?? Task.CompletedTask).ConfigureAwait(false);
            if (_keys?.Refusal is not null)
                return true;
            await FindRenamedAsync().ConfigureAwait(false);
            await new UniqueCheck(_book, _logger).RunAsync(_closing).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (!_closing.IsCancellationRequested)
        {
            // Partitions of a cluster that is starting have no owner for a moment.
            if (attempt > 2 || e is DaybookException { IsTransient: false })
                LogFailed(_logger, ExceptionText.Of(e));
            return false;
        }
        finally
        {
            _tried.TrySetResult(true);
        }
    }

    /// <summary>A book that has such streams already must keep opening, so it only gets a warning.</summary>
    private async Task FindExposedAsync()
    {
        foreach (var exposed in _book.Models.Now.Codec.Personal.Exposed)
        {
            LogExposed(_logger, exposed.Member);
            var streams = exposed.Categories.ToAsyncEnumerable().SelectMany(category => _book.StreamsAsync(category, _closing));
            if (!await streams.AnyAsync(_closing).ConfigureAwait(false))
                _refusal = new DaybookException(ErrorCode.InvalidArgument,
                    $"[PersonalData] cannot protect '{exposed.Member}': it is the key of an aggregate, and stream names are not " +
                    "encrypted. Name the aggregate by an id that reveals nothing about the person, and use [Unique] to keep the value " +
                    "unique. Or remove the mark.");
        }
    }

    private async Task FindRenamedAsync()
    {
        if (_book.Models.Now.Shapes.IsTrial || await RenamedStates.FindAsync(_book, _closing).ConfigureAwait(false) is not { } renamed)
            return;
        LogRenamed(_logger, renamed.Message);
        _refusal = new DaybookException(ErrorCode.InvalidArgument, renamed.Message);
    }

    [LoggerMessage(1225, LogLevel.Warning, "The check of keys and unique values has failed and is tried again: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(1226, LogLevel.Warning, "The check of keys and unique values continues in the background")]
    private static partial void LogContinuing(ILogger logger);

    [LoggerMessage(1227, LogLevel.Warning, "{Member} is personal data and part of stream names, where it cannot be erased")]
    private static partial void LogExposed(ILogger logger, string member);

    [LoggerMessage(1230, LogLevel.Error, "A state does not find its aggregates: {Finding}")]
    private static partial void LogRenamed(ILogger logger, string finding);
}
