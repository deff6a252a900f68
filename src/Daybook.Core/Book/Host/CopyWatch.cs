using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using CopyStatus = (bool IsWell, string Description, System.Collections.Generic.Dictionary<string, object> Bookies);

namespace Daybook;

/// <summary>
/// Reports copies that are missing among the ledgers of the partitions owned here. Finding them takes requests for every ledger, so a
/// probe starts an audit only if the last one is old, and gets the last result if the new one takes long.
/// </summary>
[Unsupervised("The progress check starts the audit, and reports its result or error.")]
internal sealed partial class CopyWatch(TimeProvider time, ILogger logger)
{
    /// <summary>The pause after an audit is this many times as long as the audit, plus <see cref="s_fresh"/>.</summary>
    private const int Rest = 9;

    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ConditionLog _missing = new(time);
    private CopyStatus _last = (true, "Nothing is stuck. The copies of the ledgers are still being checked.", []);
    private Task _auditing = Task.CompletedTask;
    private (long At, TimeSpan For)? _rest;

    /// <summary>The last result, with a line for each bookie that lacks something.</summary>
    public async Task<CopyStatus> CheckAsync(Book book, CancellationToken cancellationToken)
    {
        if (CopyAudit.OfOwned(book) is not { } audit)
            return Well;
        Task auditing;
        lock (_lock)
        {
            if (_auditing.IsCompleted && (_rest is not { } rest || time.GetElapsedTime(rest.At) >= rest.For))
                _auditing = AuditAsync(audit);
            auditing = _auditing;
        }
        await auditing.WaitAsync(s_patience, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
            return _last;
    }

    private static CopyStatus Well => (true, "All is well.", []);

    private async Task AuditAsync(Func<Task<CopyAudit>> audit)
    {
        var began = time.GetTimestamp();
        CopyStatus result;
        try
        {
            result = Report(await audit().ConfigureAwait(false));
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            result = (false, $"The copies of the ledgers cannot be checked: {e.Message}", []);
            began = time.GetTimestamp(); // waiting for a server that is down was no load
        }
        lock (_lock)
            (_last, _rest) = (result, (time.GetTimestamp(), s_fresh + Rest * time.GetElapsedTime(began)));
    }

    private CopyStatus Report(CopyAudit audit)
    {
        if (audit.Missing.Count == 0)
        {
            if (_missing.End(out var episode))
                LogComplete(logger, episode.Duration);
            return Well;
        }
        var findings = string.Join(" ", audit.Findings.Select(each => $"{each.Subject} {each.Problem}"));
        if (_missing.Observe(out _))
            LogMissing(logger, findings);
        return (false, $"Some entries have too few copies: {findings}",
            audit.Findings.ToDictionary(each => each.Subject, each => (object)each.Problem));
    }

    [LoggerMessage(7030, LogLevel.Warning, "Some entries have too few copies: {Findings}")]
    private static partial void LogMissing(ILogger logger, string findings);

    [LoggerMessage(7031, LogLevel.Information, "All entries are fully replicated again after {Duration}")]
    private static partial void LogComplete(ILogger logger, TimeSpan duration);
}
