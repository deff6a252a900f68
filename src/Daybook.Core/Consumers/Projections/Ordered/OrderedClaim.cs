using Daybook.Core.Consumers;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>The start of an ordered runner: it claims the read model, and checks that the journals continue where that ends.</summary>
/// <param name="setup">What is run.</param>
/// <param name="lead">The feed of the partition whose owner runs it.</param>
/// <param name="source">The journals.</param>
/// <param name="heads">Their ends, which it measures.</param>
internal sealed class OrderedClaim(RunnerSetup setup, PartitionFeed lead, OrderedSource source, OrderedHeads heads)
{
    private readonly IAtomicWriter _writer = (IAtomicWriter)setup.Writer;
    private readonly Epoch _epoch = setup.ClaimOn(lead);

    /// <summary>Whether the owner of partition 0 may have applied records of the lead's owner, before it learned of the lead.</summary>
    private bool HasMoved => setup.Lead is { HasMoved: true };

    /// <summary>The first claim fences the earlier runner, so nothing changes while the rest is read.</summary>
    /// <returns>The stored checkpoint, and how many events the read model has skipped in each partition.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it is damaged, or ahead of a journal.</exception>
    public async ValueTask<(OrderedCheckpoint Checkpoint, int[] Skipped)> ClaimAsync(CancellationToken stop)
    {
        var (offsets, skipped) = _writer is IBulkClaims bulk
            ? await bulk.StartAllAsync(source.Count, _epoch, stop).ConfigureAwait(false)
            : await StartEachAsync(stop).ConfigureAwait(false);
        var checkpoint = Parse(await _writer.ReadPositionAsync(stop).ConfigureAwait(false));
        if (checkpoint.Mark is not null && offsets.All(static offset => offset.Value == 0)) // reset, as for a build by partition
            checkpoint = OrderedCheckpoint.Empty(source.Count, checkpoint.Text);
        if ((checkpoint.Position?.Partitions ?? source.Count) != source.Count
            || !source.Partitions.Select(partition => checkpoint[partition]).SequenceEqual(offsets))
            throw Damaged("does not match its checkpoints", null);
        await heads.MeasureAsync(stop).ConfigureAwait(false);
        foreach (var partition in source.Partitions)
            await RequireRecordsAsync(partition, checkpoint[partition], checkpoint.Mark, stop).ConfigureAwait(false);
        if (HasMoved)
            await lead.Bounds.CheckAsync(_writer, default, stop).ConfigureAwait(false); // takes it off the list of unchecked consumers
        return (checkpoint, skipped);
    }

    /// <summary>Opens the merge at a checkpoint, or at what is kept after it if an operator has accepted the loss.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: records that it needs are gone.</exception>
    public async ValueTask<TransactionReader> OpenAsync(OrderedCheckpoint checkpoint, MergeRules rules, CancellationToken stop)
    {
        if (setup.Completeness is { } completeness)
            await completeness.LoadAsync(checkpoint.Sum, stop).ConfigureAwait(false);
        var from = checkpoint.Position is { } stored ? KeptOf(stored) : null;
        var merge = await source.OpenAsync(from, rules, stop).ConfigureAwait(false);
        try
        {
            if (merge.BeganAfterTruncation || !ReferenceEquals(from, checkpoint.Position))
                await AllowLossAsync(setup.Completeness, stop).ConfigureAwait(false);
            return merge;
        }
        catch
        {
            await merge.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask<(JournalOffset[] Offsets, int[] Skipped)> StartEachAsync(CancellationToken stop)
    {
        var offsets = new JournalOffset[source.Count];
        var skipped = new int[source.Count];
        foreach (var partition in source.Partitions)
        {
            offsets[partition.Value] = await _writer.StartAsync(partition, _epoch, stop).ConfigureAwait(false);
            skipped[partition.Value] = await _writer.SkippedAsync(partition, stop).ConfigureAwait(false);
        }
        return (offsets, skipped);
    }

    private static async ValueTask AllowLossAsync(Completeness? completeness, CancellationToken stop)
    {
        var truncated = new DaybookException(ErrorCode.Truncated, "A journal was truncated beyond the position of the projection.");
        await (completeness ?? throw truncated).RequireAcceptedAsync(truncated, stop).ConfigureAwait(false);
        await completeness.NoteLossAsync(stop).ConfigureAwait(false);
    }

    /// <summary>Moves a position past the records that were truncated; the same object if it needs none of them.</summary>
    private TransactionPosition KeptOf(TransactionPosition position)
    {
        foreach (var partition in source.Partitions)
        {
            var start = heads.Measured(partition).Start;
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
            : await RegrownFromAsync(partition, checkpoint, mark, stop).ConfigureAwait(false) ?? heads.Measured(partition).End;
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
        mark is { Seen.IsStored: true } && source.FeedOf(partition) is { } feed && feed.Bounds.Of(_writer) is var bound
            && checkpoint > bound
            && (checkpoint > feed.Head || await feed.NumberAtAsync(checkpoint.Plus(-1), stop).ConfigureAwait(false) > mark.Seen)
            ? bound
            : null;

    private OrderedCheckpoint Parse(string text)
    {
        try
        {
            return OrderedCheckpoint.Parse(text, source.Count);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            throw Damaged("cannot be read", e);
        }
    }

    private DaybookException Damaged(string what, Exception? cause) => new(ErrorCode.Corrupted,
        $"The stored position of projection {_writer.Projection} {what}. Rebuild its read model.", cause);
}
