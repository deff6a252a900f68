using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Upgrade;

/// <summary>Decides whether a journal may be truncated while <see cref="TimerImportStep"/> is pending. It may if it shows no sign of
/// timers, because the cut would otherwise destroy what the import needs.</summary>
/// <param name="models">Tells whether the program has personal data.</param>
/// <param name="sendsTimers">Whether this program runs timers.</param>
internal sealed class CutBeforeImport(CurrentModel models, bool sendsTimers)
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the journal may have timers.</exception>
    public async ValueTask<CarriedTimers> CarryAsync(
        PartitionOwner owner, StreamView own, TruncationPlan plan, CancellationToken cancellationToken)
    {
        var (before, isMarked) = (owner.Journal.Manifest.Timers, sendsTimers || own.Version > 0);
        if (isMarked && await HasRunTimersAsync(owner, own, cancellationToken).ConfigureAwait(false))
            throw NotImported(owner.Id);
        var history = new TimerHistory(owner.Id, owner.Journal.Reader);
        try
        {
            if (await history.ReadAsync(isMarked ? plan.Start : plan.Recorded, plan.Recorded, cancellationToken)
                .AnyAsync(cancellationToken).ConfigureAwait(false))
                throw NotImported(owner.Id);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted && !isMarked && before is null)
        {
            return new CarriedTimers(null, plan.Recorded) { IsPartial = true }; // a book without timers can still cut damage off
        }
        return new CarriedTimers(null, before is not null && before.Next > history.Next ? before.Next : history.Next) { IsPartial = true };
    }

    /// <summary>The own stream also has erasures of personal data. What an earlier release truncated of it counts as timers unless the
    /// program has personal data; what this release truncated was checked here before.</summary>
    private async ValueTask<bool> HasRunTimersAsync(PartitionOwner owner, StreamView own, CancellationToken cancellationToken)
    {
        if (sendsTimers)
            return true;
        var events = owner.Reads.Streams.BackwardsAsync(owner.OwnStream.Value, own, own.Version, cancellationToken);
        return await TimerMark.IsInAsync(events, cancellationToken).ConfigureAwait(false)
            ?? (owner.Journal.Manifest.Timers is null && !models.Now.Codec.Transforms);
    }

    private static DaybookException NotImported(PartitionId partition) =>
        TimerCarrier.Refused(partition, "an earlier release truncated it, so only the read models have its older timers");
}
