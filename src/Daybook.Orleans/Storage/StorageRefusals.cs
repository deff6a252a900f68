using System.Collections.Concurrent;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Orleans.EventSourcing;

namespace Daybook.Orleans.Storage;

/// <summary>
/// Orleans' own log-consistency providers take every error of a storage for an outage. They retry for ever, and tell neither the caller
/// nor the log. This class logs the errors that a retry cannot cure. It passes them to the calls that wait, or else slows the retries down.
/// </summary>
internal sealed partial class StorageRefusals(GrainBook book, IGrainContextAccessor contexts, ILogger<StorageRefusals> logger)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>One for each type of grain and kind of error, so that one fault does not hide others.</summary>
    private readonly ConcurrentDictionary<(GrainType, ErrorCode), ConditionLog> _conditions = new();

    /// <summary>Watches a read or write, if one of those providers has asked for it. Other callers get the error themselves.</summary>
    public Task Watch<T>(Task operation, GrainId grain, IGrainState<T> state) =>
        state.GetType().Assembly == typeof(ILogViewAdaptorFactory).Assembly ? WatchAsync(operation, grain) : operation;

    private async Task WatchAsync(Task operation, GrainId grain)
    {
        try
        {
            await operation;
        }
        catch (DaybookException e) when (!GrainBook.MayPass(e))
        {
            if (_conditions.GetOrAdd((grain.Type, e.Code), _ => new ConditionLog(book.Time)).Observe(out _))
                LogRefused(SafeLogger.Of(logger), e, grain);
            if (contexts.GrainContext?.GetComponent<IRefusableLog>()?.TryFail(e) == true)
                await new Promise<bool>(book.Scheduler).Task; // any answer would make the provider retry, even after the activation
            await book.Scheduler.DelayAsync(s_pause, book.Time);
            throw;
        }
    }

    [LoggerMessage(3301, LogLevel.Error, "The storage refuses the state of grain {Grain}, so its events cannot be confirmed")]
    private static partial void LogRefused(ILogger logger, Exception exception, GrainId grain);
}
