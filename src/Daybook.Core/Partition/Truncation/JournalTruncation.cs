using System.Collections.Concurrent;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Truncates a partition, in an order in which a crash at any point loses nothing but the records: find how far, keep every
/// state in a snapshot, let the projections pass, carry the pending timers, then the journal's record, then the ledgers (invariant L21).
/// </summary>
/// <param name="router">Finds the owner.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="settle">Waits until all projections have durably applied a partition's records before an offset.</param>
internal sealed class JournalTruncation(PartitionRouter router, PartitionServices services,
    Func<PartitionId, JournalOffset, CancellationToken, ValueTask> settle)
{
    private const int SnapshotsAtOnce = 256;

    private readonly ConcurrentDictionary<PartitionId, AsyncLock> _cutting = new();

    /// <summary>Saves the timers that are pending at the cut. Set by a feature before the book starts.</summary>
    public Func<PartitionOwner, TruncationPlan, CancellationToken, ValueTask<CarriedTimers>> Carry { get; set; } = null!;

    /// <summary>Throws unless this program can write a snapshot of every kind of aggregate in the book.</summary>
    public required Func<CancellationToken, ValueTask> RequireStates { get; init; }

    public async ValueTask<JournalOffset> RunAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RequestCheck.Partition(partition, router.Map.Count);
        if (before.Value < 0)
            throw new DaybookException(ErrorCode.InvalidArgument, $"Offset {before} is negative; a journal starts at 0.");
        var owner = router.OwnerOf(partition);
        var journal = await owner.Journal.Reader.WholeAsync(cancellationToken).ConfigureAwait(false);
        var replayed = journal.RecoveryPoint?.Offset ?? journal.Start;
        var request = new TruncationRequest(journal.Ledgers, before < replayed ? before : replayed);
        owner.Post(request);
        var plan = await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        if (plan.Start == owner.Journal.Manifest.Start)
            return plan.Start;
        await RequireStates(cancellationToken).ConfigureAwait(false);
        await KeepAllAsync(owner, plan, cancellationToken).ConfigureAwait(false);
        await settle(partition, plan.Recorded, cancellationToken).ConfigureAwait(false);
        using var turn = await _cutting.GetOrAdd(partition, _ => new AsyncLock(services.Scheduler)).EnterAsync(cancellationToken)
            .ConfigureAwait(false);
        if (plan.Start <= owner.Journal.Manifest.Start) // another call has cut meanwhile
            return owner.Journal.Manifest.Start;
        return await CutAsync(owner, plan.Start, await Carry(owner, plan, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Keeps the states of all streams. One that comes meanwhile has no events before the plan.</summary>
    private async Task KeepAllAsync(PartitionOwner owner, TruncationPlan plan, CancellationToken cancellationToken)
    {
        for (var from = 0; from < plan.Places; from += KeptStreamsRequest.Most)
        {
            var request = new KeptStreamsRequest(from);
            owner.Post(request);
            var streams = (await request.AnswerAsync(cancellationToken).ConfigureAwait(false)).Streams;
            var keeping = streams.Select(kept => KeepAsync(owner, kept, plan.Start)).Where(task => !task.IsCompletedSuccessfully);
            foreach (var some in keeping.Chunk(SnapshotsAtOnce))
                await Task.WhenAll(some).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sees to it that a stream's state can be folded from what is kept. A stream of no aggregate has none.</summary>
    private async Task KeepAsync(PartitionOwner owner, KeptStream kept, JournalOffset start)
    {
        if (services.Models.Now.AggregateOf(kept.Stream) is not { } model)
            return;
        var stays = !kept.Snapshot.IsNone
            && await owner.Journal.Reader.FindLinkAsync(kept.Snapshot.Ledger, CancellationToken.None).ConfigureAwait(false) is { } ledger
            && ledger.First >= start;
        await KeptState.KeepAsync(owner, kept.Stream, model, stays ? kept.Snapshot : Location.None).ConfigureAwait(false);
    }

    /// <summary>From here on there is no way back; a lost compare-and-set shows that there is a later owner (invariant J2).</summary>
    private static async ValueTask<JournalOffset> CutAsync(PartitionOwner owner, JournalOffset start, CarriedTimers timers)
    {
        try
        {
            return await owner.Journal.TruncateAsync(start, owner.Feed.Head, CancellationToken.None, timers).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.VersionMismatch)
        {
            owner.Stop(e);
            throw;
        }
    }
}
