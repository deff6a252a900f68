using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.BookKeeper.Clients;

/// <summary>Conditions that every writer and reader of a client runs into at once, and at every retry. Each is logged for the client as
/// a whole: when it starts, once a minute, and when it ends.</summary>
internal sealed partial class ClientConditions(ILogger log, TimeProvider time)
{
    private readonly ConditionLog _metadata = new(time);
    private readonly ConditionLog _recovery = new(time);
    private readonly ConditionLog _smaller = new(time);
    private readonly ConditionLog _placement = new(time);

    public void MetadataFailed(LedgerId ledger, Exception failure)
    {
        if (_metadata.Observe(out _))
            LogMetadataFailed(log, ledger.Value, failure);
    }

    public void MetadataAnswered() => End(_metadata, "Ledger metadata can be read");

    public void RecoveryFailed(LedgerId ledger, string reason)
    {
        if (_recovery.Observe(out _))
            LogRecoveryFailed(log, ledger, reason);
    }

    public void Recovered() => End(_recovery, "Ledgers can be recovered");

    public void CreatedSmaller(LedgerId ledger, int ensemble, int wanted, string reason)
    {
        if (_smaller.Observe(out _))
            LogSmaller(log, ledger.Value, ensemble, wanted, reason);
    }

    public void CreatedInFull() => End(_smaller, "New ledgers get a full ensemble");

    public void PlacementFailed(LedgerId ledger, Exception failure)
    {
        if (_placement.Observe(out _))
            LogPlacementFailed(log, ledger, failure);
    }

    public void Placed() => End(_placement, "Replacement bookies can be chosen");

    private void End(ConditionLog condition, string what)
    {
        if (condition.End(out var episode))
            LogEnded(log, what, episode.Duration, episode.Count);
    }

    [LoggerMessage(7011, LogLevel.Warning, "The metadata of ledger {Ledger} could not be refreshed; the cached metadata is still used.")]
    private static partial void LogMetadataFailed(ILogger logger, long ledger, Exception failure);

    [LoggerMessage(7014, LogLevel.Warning, "Ledger {Ledger} could not be recovered and stays in recovery: {Reason}")]
    private static partial void LogRecoveryFailed(ILogger logger, LedgerId ledger, string reason);

    [LoggerMessage(7016, LogLevel.Warning, "Ledger {Ledger} has {Ensemble} bookies instead of {Wanted}: {Reason}")]
    private static partial void LogSmaller(ILogger logger, long ledger, int ensemble, int wanted, string reason);

    [LoggerMessage(7022, LogLevel.Error, "Choosing a bookie for ledger {Ledger} failed; it continues on the remaining ones")]
    private static partial void LogPlacementFailed(ILogger logger, LedgerId ledger, Exception failure);

    [LoggerMessage(7023, LogLevel.Information, "{What} again, after {Duration} and {Failures} failures")]
    private static partial void LogEnded(ILogger logger, string what, TimeSpan duration, long failures);
}
