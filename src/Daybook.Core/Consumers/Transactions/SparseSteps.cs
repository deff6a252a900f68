using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Lets a filtered merge skip ranges with transactions. A decision does not tell what its participants have prepared, so that is safe
/// only after a survey has found no selected event in any prepared record. Up to the surveyed ends, each decision then stands alone.
/// </summary>
/// <param name="journals">The journals.</param>
/// <param name="extents">Their ends before the survey.</param>
/// <param name="surveyed">The filter of the survey. It says nothing about a filter that a plugin has changed.</param>
internal sealed class SparseSteps(IStepSource journals, JournalExtent[] extents, RangeFilter surveyed) : IStepSource
{
    private const int LeastBacklog = 4_096, MostSurveyed = 1_000_000, BatchRecords = 512;

    /// <summary>Reads what the filter matches, and gives up after an eighth of the backlog.</summary>
    /// <returns>Whether the merge may use this source. It then needs none of the records that the position holds.</returns>
    public async ValueTask<bool> SurveyAsync(TransactionPosition from, TransactionReaders readers, CancellationToken token)
    {
        var lanes = extents.Select((extent, i) => (Partition: new PartitionId(i), Extent: extent)).ToList();
        var backlog = lanes.Sum(lane => lane.Extent.End.Value - from.NextOf(lane.Partition).Value);
        if (backlog < LeastBacklog || lanes.Exists(lane =>
            lane.Extent.MayEndLater || from.LowestOf(lane.Partition) < lane.Extent.CopiedEnd))
            return false;
        var (allowance, selects) = (Math.Min(backlog / 8, MostSurveyed), readers.Rules.Selects!);
        foreach (var (partition, _) in lanes)
        {
            // Measured again, to include the branches of every decision that will be skipped.
            var now = await readers.RetryAsync(partition, () => MeasureAsync(partition, token), token).ConfigureAwait(false);
            if (now.MayEndLater)
                return false;
            for (var next = from.LowestOf(partition); next < now.End;)
            {
                (next, var steps) = await readers
                    .RetryAsync(partition, () => journals.ReadAsync(partition, next, BatchRecords, surveyed.WithoutBranches, token), token)
                    .ConfigureAwait(false);
                if ((allowance -= steps.Count) < 0
                    || steps.Any(step => step.Kind == TransactionStep.Prepared && (step.LacksEvents || step.Events.Any(selects))))
                    return false;
            }
        }
        return true;
    }

    /// <summary>The same survey for another access to the journals.</summary>
    public SparseSteps Over(IStepSource other) => new(other, extents, surveyed);

    public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) =>
        journals.MeasureAsync(partition, cancellationToken);

    public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
        journals.BoundAsync(partition, seen, cancellationToken);

    public async ValueTask<StepBatch> ReadAsync(
        PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken)
    {
        var end = extents[partition.Value].End;
        var skips = from < end && filter == surveyed;
        var batch = await journals.ReadAsync(partition, from, size, skips ? surveyed.WithoutBranches : filter, cancellationToken)
            .ConfigureAwait(false);
        return !skips ? batch : new StepBatch(batch.Next < end ? batch.Next : end,
        [
            .. batch.Steps.Where(step => step.Position.Offset < end && step.Kind is TransactionStep.None or TransactionStep.Decided)
                .Select(static step => step with { Kind = TransactionStep.None, Participants = [] }),
        ]);
    }
}
