using System.Collections.Concurrent;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Truncates a partition, in an order in which a crash at any point loses nothing but the records: find how far, keep every
/// state in a snapshot, let the projections pass, keep the outcomes of remembered commands, carry the pending timers, then the journal's
/// record, then the ledgers (invariant L21).
/// </summary>
/// <param name="router">Finds the owner.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="settle">Waits until no consumer needs the records that are cut off.</param>
internal sealed class JournalTruncation(PartitionRouter router, PartitionServices services,
    Func<PartitionOwner, TruncationPlan, CancellationToken, ValueTask> settle)
{
    private const int SnapshotsAtOnce = 256;

    private readonly ConcurrentDictionary<PartitionId, AsyncLock> _cutting = new();

    /// <summary>Throws unless this program can write a snapshot of every kind of aggregate in the book.</summary>
    public required Func<CancellationToken, ValueTask> RequireStates { get; init; }

    /// <summary>Throws for a stream of no aggregate that must not lose events.</summary>
    public Action<StreamId>? CheckRawStream { get; init; }

    public async ValueTask<JournalOffset> RunAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RequestCheck.Partition(partition, router.Map.Count);
        if (before.Value < 0)
            throw new DaybookException(ErrorCode.InvalidArgument, $"Offset {before} is negative; a journal starts at 0.");
        return await RunAsync(router.OwnerOf(partition), before, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<JournalOffset> RunAsync(PartitionOwner owner, JournalOffset before, CancellationToken cancellationToken)
    {
        await owner.Index.CatchUpAsync(cancellationToken).ConfigureAwait(false);
        var journal = await owner.Journal.Reader.WholeAsync(cancellationToken).ConfigureAwait(false);
        var replayed = journal.RecoveryPoint?.Offset ?? journal.Start;
        var request = new TruncationRequest(journal.Ledgers, before < replayed ? before : replayed);
        owner.Post(request);
        var plan = await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        if (plan.Start == owner.Journal.Manifest.Start)
            return plan.Start;
        await RequireStates(cancellationToken).ConfigureAwait(false);
        await KeepStatesAsync(owner, plan, cancellationToken).ConfigureAwait(false);
        await settle(owner, plan, cancellationToken).ConfigureAwait(false);
        using var turn = await _cutting.GetOrAdd(owner.Id, _ => new AsyncLock(services.Scheduler)).EnterAsync(cancellationToken)
            .ConfigureAwait(false);
        if (plan.Start <= owner.Journal.Manifest.Start) // another call has cut meanwhile
            return owner.Journal.Manifest.Start;
        return await owner.Index.TruncateAsync(plan.Start, CutAsync, cancellationToken).ConfigureAwait(false);

        async ValueTask<JournalOffset> CutAsync()
        {
            var carry = services.Features.Get<CarryTimers>();
            var timers = await carry(owner, plan, cancellationToken).ConfigureAwait(false); // after this there is no way back
            return await owner.Journal.TruncateAsync(plan.Start, owner.Feed.Head, CancellationToken.None, timers).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps the states of the streams that lose records.</summary>
    private ValueTask KeepStatesAsync(PartitionOwner owner, TruncationPlan plan, CancellationToken cancellationToken)
    {
        var progress = new ProgressMeter(
            services.Logging.CreateLogger(LogCategories.Partitions), services.Time, $"The truncation of partition {owner.Id}", "streams");
        return new CutStreams(owner, KeepSomeAsync).VisitAsync(plan.Start, cancellationToken);

        async ValueTask KeepSomeAsync(List<NamedHead> streams)
        {
            var keeping = streams.Select(kept => KeepAsync(owner, new StreamId(kept.Name), kept.Head.Snapshot, plan.Start));
            foreach (var some in keeping.Where(task => !task.IsCompletedSuccessfully).Chunk(SnapshotsAtOnce))
                await Task.WhenAll(some).WaitAsync(cancellationToken).ConfigureAwait(false);
            progress.Add(streams.Count);
        }
    }

    /// <summary>Sees to it that a stream's state can be folded from what is kept. A stream of no aggregate has none.</summary>
    private async Task KeepAsync(PartitionOwner owner, StreamId stream, Location snapshot, JournalOffset start)
    {
        if (services.Models.Now.AggregateOf(stream) is not { } model)
        {
            CheckRawStream?.Invoke(stream);
            return;
        }
        var stays = !snapshot.IsNone
            && await owner.Journal.Reader.FindLinkAsync(snapshot.Ledger, CancellationToken.None).ConfigureAwait(false) is { } ledger
            && ledger.First >= start;
        await KeptState.KeepAsync(owner, stream, model, stays ? snapshot : Location.None).ConfigureAwait(false);
    }
}

/// <summary>Saves the timers that are pending at the cut.</summary>
internal delegate ValueTask<CarriedTimers> CarryTimers(PartitionOwner owner, TruncationPlan plan, CancellationToken cancellationToken);
