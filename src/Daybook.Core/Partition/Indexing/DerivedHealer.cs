using Daybook.Core.Log;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>
/// Has the owners in this process replace the derived ledgers that were reported as damaged. A report stays until its ledger is replaced or
/// turns out to be intact, so the work survives a restart. A ledger that cannot be rebuilt is kept, and blocks the job.
/// </summary>
/// <param name="storage">The book.</param>
/// <param name="router">Has the owners.</param>
/// <param name="services">What the partitions share.</param>
internal sealed partial class DerivedHealer(Opening<StoredBook> storage, PartitionRouter router, PartitionServices services)
{
    public const string JobName = "derived-repair";

    private static readonly TimeSpan s_firstAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);

    /// <summary>When each damaged ledger was last examined, which can read much.</summary>
    private readonly Dictionary<LedgerId, (Epoch Owner, long At, string? Problem)> _examined = [];

    public void Start(JobSupervisor jobs) => jobs.Start(new(JobName) { First = NextRun.After(s_firstAfter) }, StepAsync);

    /// <summary>The runs that the owner's own lookups have failed to read.</summary>
    private static LedgerId[] FoundBy(PartitionOwner owner) =>
    [
        .. owner.Heads.Indexer.Open.Current.All.Where(open => open.IsDamaged).Select(open => open.Run.Layout.Ledger),
        .. owner.Index.Runs.Current.All.Where(open => open.Reader.IsDamaged).Select(open => open.Run.Layout.Ledger),
    ];

    private static async ValueTask<List<(PartitionId Partition, LedgerId Ledger)>> ListAsync(StoredBook book, CancellationToken stopping)
    {
        try
        {
            return await DamageReports.ListAsync(book.Coordinator, stopping).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return []; // the health checks report an outage, and the reports can wait
        }
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        if (storage.Value is not { } book || router.Owners.ToList() is not [_, ..] owners)
            return NextRun.After(s_lookEvery);
        var reports = await job.Progress.IdleUntilAsync(ListAsync(book, stopping)).ConfigureAwait(false);
        string? problem = null;
        foreach (var owner in owners)
        {
            foreach (var ledger in reports.Where(each => each.Partition == owner.Id).Select(each => each.Ledger).Union(FoundBy(owner)))
            {
                if (!owner.Ended.IsCancellationRequested)
                    problem = await HealAsync(book, owner, ledger, stopping).ConfigureAwait(false) ?? problem;
            }
        }
        return problem is null ? NextRun.After(s_lookEvery) : NextRun.Blocked(problem, s_lookEvery);
    }

    /// <returns>Why the ledger stays damaged; null if it does not.</returns>
    private async ValueTask<string?> HealAsync(StoredBook book, PartitionOwner owner, LedgerId ledger, CancellationToken stopping)
    {
        if (owner.Journal.Manifest.FindDerived(ledger) is not null && _examined.TryGetValue(ledger, out var last)
            && last.Owner == owner.Journal.Epoch && services.Time.GetElapsedTime(last.At) < s_retryAfter)
            return last.Problem;
        _examined.Remove(ledger);
        if (await new DerivedCheck(book).ExamineAsync(owner.Id, ledger, stopping).ConfigureAwait(false) is not { } damage)
        {
            await DamageReports.RemoveAsync(book.Coordinator, owner.Id, ledger, stopping).ConfigureAwait(false);
            if (FoundBy(owner).Contains(ledger)) // a reader remembers its failure, even one that has passed
                _examined[ledger] = (owner.Journal.Epoch, services.Time.GetTimestamp(), null);
            return null;
        }
        // A recovery point is written from memory, so it needs no records.
        var problem = damage.CanBeDropped || damage.Purpose == LedgerPurpose.RecoveryPoint ? null : damage.Message;
        if (problem is null)
            await RebuildAsync(owner, damage, stopping).ConfigureAwait(false);
        else
            LogNotRebuilt(problem);
        _examined[ledger] = (owner.Journal.Epoch, services.Time.GetTimestamp(), problem);
        return problem;
    }

    private ValueTask RebuildAsync(PartitionOwner owner, DerivedDamage damage, CancellationToken stopping)
    {
        LogRebuilding(damage.Ledger, damage.Purpose, damage.Partition, damage.Failure);
        if (damage.Purpose == LedgerPurpose.Heads)
            return owner.Heads.RebuildAsync(damage.Ledger, stopping);
        if (damage.Purpose == LedgerPurpose.Commands)
            owner.Index.Rebuild(damage.Ledger);
        else if (damage.Purpose == LedgerPurpose.Summaries)
            owner.Summaries.Rebuild(damage.Ledger, damage.Failure);
        else
            owner.DemandRecoveryPoint();
        return default;
    }

    [LoggerMessage(1900, LogLevel.Warning, "Ledger {Ledger} ({Purpose}) of partition {Partition} is damaged or lost, and is being rebuilt")]
    private partial void LogRebuilding(LedgerId ledger, LedgerPurpose purpose, PartitionId partition, Exception failure);

    [LoggerMessage(1901, LogLevel.Error, "Derived data cannot be rebuilt: {Problem}")]
    private partial void LogNotRebuilt(string problem);
}
