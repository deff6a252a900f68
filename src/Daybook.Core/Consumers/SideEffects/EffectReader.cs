using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>Reads and decodes the batches of a run, from the shared tail or the feed.</summary>
/// <param name="run">The run.</param>
/// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
internal sealed class EffectReader(EffectRun run, TailReader? tail)
{
    private const int MostLoggedTypes = 100;

    private readonly EventAudience _audience =
        EventAudience.In(run.Context, run.Effect.Id.Name) with { SkipsHistory = run.Effect.Start == ReactionStart.Now };

    private readonly int _records = Math.Min(run.Context.Options.BatchRecords, run.Effect.BatchRecords);
    private readonly HashSet<string> _undecoded = new(StringComparer.Ordinal);
    private readonly BatchMemory _memory = new(run.Context.HolderOf(run.Effect.Id.Name), run.Feed, run.Effect.BatchParts);

    /// <summary>Waits for the next batch.</summary>
    /// <param name="from">Its first offset.</param>
    /// <param name="hasCaughtUp">Whether the run follows the end of the journal.</param>
    /// <param name="lease">Gets the memory of the batch.</param>
    /// <param name="loss">Ends the wait for a record.</param>
    /// <returns>Null if <paramref name="loss"/> was cancelled.</returns>
    public async ValueTask<DecodedBatch?> ReadAsync(JournalOffset from, bool hasCaughtUp, BatchLease lease, CancellationToken loss)
    {
        using var either = loss.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(loss, run.Ending) : null;
        try
        {
            return await FetchAsync(from, hasCaughtUp, lease, either?.Token ?? run.Ending).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (loss.IsCancellationRequested && !run.Ending.IsCancellationRequested)
        {
            return null;
        }
    }

    private async ValueTask<DecodedBatch> FetchAsync(JournalOffset from, bool hasCaughtUp, BatchLease lease, CancellationToken stop)
    {
        await run.Context.Scheduler.YieldAsync().ConfigureAwait(false); // a catch-up must not keep a thread to itself
        stop.ThrowIfCancellationRequested();
        var (head, ranges, skipsAny) = (run.Feed.Head, _audience.Ranges, run.Progress.SkipsAny);
        // The tail has all events, so a reader that can skip uses it only once it has caught up.
        if (tail is not null && !skipsAny && (ranges is null || hasCaughtUp)
            && await tail.ReadAsync(from, _records, lease, stop).ConfigureAwait(false) is { } shared)
        {
            shared.Events.RemoveAll(each => !_audience.MayGet(each.Recorded) || run.Context.Decoder.IsDeleted(each.Recorded));
            await _memory.CountSharedAsync(lease, shared, stop).ConfigureAwait(false);
            return Sifted(shared);
        }
        var limit = await _memory.ReserveAsync(lease, from, _records, stop).ConfigureAwait(false);
        var batch = _audience.Narrow(_memory.Count(lease, ranges is null
            ? await ReadFeedAsync(from, limit, null, stop).ConfigureAwait(false)
            : await RangeFilter.ReadAsync(ranges, filter => ReadFeedAsync(from, limit, filter, stop)).ConfigureAwait(false)));
        if (batch.First != from || batch.Next <= from)
            throw new InvalidOperationException(
                $"The feed of partition {run.Feed.Partition} was read from {from} but returned {batch.First} to {batch.Next}.");
        await run.Context.Decoder.PrepareAsync(batch.Events, stop).ConfigureAwait(false);
        return Sifted(BatchDecoder.Decode(
            batch, head, run.Effect.Id.Name, run.Context.Decoder, recorded => skipsAny && run.Progress.Skips(recorded), StaysUndecoded));
    }

    private DecodedBatch Sifted(DecodedBatch batch) => _audience.Sift(batch, run.Effect.Id.Name, run.Context.Logger);

    private ValueTask<FeedBatch> ReadFeedAsync(JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken stop) =>
        run.Feed is PartitionFeed owned ? owned.ReadFilteredAsync(from, limit, filter, stop) : run.Feed.ReadAsync(from, _records, stop);

    private bool StaysUndecoded(RecordedEvent recorded)
    {
        if (!_audience.GetsUndecoded(recorded, run.Context.Decoder))
            return false;
        if (_undecoded.Count < MostLoggedTypes && _undecoded.Add(recorded.Type))
            run.Context.Logger.Undecoded(run.Effect.Id.Label, recorded.Type, recorded.Position);
        return true;
    }
}
