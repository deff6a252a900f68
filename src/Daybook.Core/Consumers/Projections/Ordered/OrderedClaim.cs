using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>The start of an ordered runner: it claims the read model, and checks that the journals continue where that ends.</summary>
/// <param name="setup">What is run.</param>
/// <param name="lead">The feed of the partition whose owner runs it.</param>
/// <param name="index">The partitions.</param>
/// <param name="reader">Measures the journals.</param>
internal sealed class OrderedClaim(RunnerSetup setup, PartitionFeed lead, ReadIndex index, BuildReader reader)
{
    private readonly IAtomicWriter _writer = (IAtomicWriter)setup.Writer;
    private readonly Epoch _epoch = setup.ClaimOn(lead);
    private JournalExtent[] _extents = [];

    /// <summary>Whether the owner of partition 0 may have applied records of the lead's owner, before it learned of the lead.</summary>
    private bool HasMoved => setup.Lead is { HasMoved: true };

    /// <summary>The first claim fences the earlier runner, so nothing changes while the rest is read.</summary>
    /// <returns>The stored checkpoint, and how many events the read model has skipped in each partition.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it is damaged, or ahead of a journal.</exception>
    public async ValueTask<(OrderedCheckpoint Checkpoint, int[] Skipped)> ClaimAsync(CancellationToken stop)
    {
        var (offsets, skipped) = _writer is IBulkClaims bulk
            ? await bulk.StartAllAsync(index.Map.Count, _epoch, stop).ConfigureAwait(false)
            : await StartEachAsync(stop).ConfigureAwait(false);
        var checkpoint = Parse(await _writer.ReadPositionAsync(stop).ConfigureAwait(false));
        if (checkpoint.Mark is not null && offsets.All(static offset => offset.Value == 0)) // reset, as for a build by partition
            checkpoint = new OrderedCheckpoint(index.Map.Count, checkpoint.Text);
        if ((checkpoint.Position?.Partitions ?? index.Map.Count) != index.Map.Count
            || !index.Map.All.Select(partition => checkpoint[partition]).SequenceEqual(offsets))
            throw Damaged("does not match its checkpoints", null);
        _extents = await reader.MeasureExtentsAsync(stop).ConfigureAwait(false);
        foreach (var partition in index.Map.All)
            await RequireRecordsAsync(partition, checkpoint[partition], checkpoint.Mark, stop).ConfigureAwait(false);
        if (HasMoved)
            await lead.Bounds.CheckAsync(_writer, default, stop).ConfigureAwait(false); // takes it off the list of unchecked consumers
        return (checkpoint, skipped);
    }

    private async ValueTask<(JournalOffset[] Offsets, int[] Skipped)> StartEachAsync(CancellationToken stop)
    {
        var offsets = new JournalOffset[index.Map.Count];
        var skipped = new int[index.Map.Count];
        foreach (var partition in index.Map.All)
        {
            offsets[partition.Value] = await _writer.StartAsync(partition, _epoch, stop).ConfigureAwait(false);
            skipped[partition.Value] = await _writer.SkippedAsync(partition, stop).ConfigureAwait(false);
        }
        return (offsets, skipped);
    }

    /// <summary>Moves a position past the records that were truncated; the same object if it needs none of them.</summary>
    public TransactionPosition KeptOf(TransactionPosition position)
    {
        foreach (var partition in index.Map.All)
        {
            var start = _extents[partition.Value].Start;
            while (position.LowestOf(partition) is var lowest && lowest < start)
            {
                position = position.After([lowest < position.NextOf(partition)
                    ? new PositionChange(PositionChangeKind.Released, new Position(partition, lowest))
                    : new PositionChange(PositionChangeKind.Passed, new Position(partition, start.Plus(-1)))]);
            }
        }
        return position;
    }

    private async ValueTask RequireRecordsAsync(PartitionId partition, JournalOffset checkpoint, OrderMark? mark, CancellationToken stop)
    {
        var end = partition == lead.Partition && !HasMoved
            ? await lead.Bounds.CheckAsync(_writer, checkpoint, stop).ConfigureAwait(false)
            : await RegrownFromAsync(partition, checkpoint, mark, stop).ConfigureAwait(false) ?? _extents[partition.Value].End;
        if (end is not { } head || checkpoint <= head)
            return;
        await setup.DisownAsync(partition, _epoch, head, stop).ConfigureAwait(false);
        throw ProjectionErrors.BeyondHead(_writer.Projection, partition, checkpoint, head);
    }

    /// <summary>A journal may have lost its end, and grown past the checkpoint again. The record before the checkpoint is then newer
    /// than any that the build has seen.</summary>
    /// <returns>Where it ended in between; null if there is no sign of that.</returns>
    private async ValueTask<JournalOffset?> RegrownFromAsync(
        PartitionId partition, JournalOffset checkpoint, OrderMark? mark, CancellationToken stop) =>
        mark is { Seen.IsStored: true } && index.Router!.FeedOf(partition) is { } feed && feed.Bounds.Of(_writer) is var bound
            && checkpoint > bound
            && (checkpoint > feed.Head || await feed.NumberAtAsync(checkpoint.Plus(-1), stop).ConfigureAwait(false) > mark.Seen)
            ? bound
            : null;

    private OrderedCheckpoint Parse(string text)
    {
        try
        {
            return OrderedCheckpoint.Parse(text, index.Map.Count);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            throw Damaged("cannot be read", e);
        }
    }

    private DaybookException Damaged(string what, Exception? cause) => new(ErrorCode.Corrupted,
        $"The stored position of projection {_writer.Projection} {what}. Rebuild its read model.", cause);
}
