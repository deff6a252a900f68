using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>Turns <see cref="ErrorCode.Closed"/> from another process into a transient error: its partitions will get other owners.
/// </summary>
/// <param name="journals">The journals.</param>
/// <param name="closing">Of the book in this process.</param>
internal sealed class OutlastingSteps(IStepSource journals, BookClosing closing) : IStepSource
{
    public IStepSource Unlimited => new OutlastingSteps(journals.Unlimited, closing);

    public JournalOffset LimitOf(PartitionId partition) => journals.LimitOf(partition);

    public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) =>
        AskAsync(partition, () => journals.MeasureAsync(partition, cancellationToken));

    public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
        AskAsync(partition, () => journals.BoundAsync(partition, seen, cancellationToken));

    public ValueTask<StepBatch> ReadAsync(PartitionId partition, JournalOffset from, int maxRecords, CancellationToken cancellationToken) =>
        AskAsync(partition, () => journals.ReadAsync(partition, from, maxRecords, cancellationToken));

    public ValueTask<StepBatch> ReadFilteredAsync(
        PartitionId partition, JournalOffset from, int maxRecords, RangeFilter? filter, CancellationToken cancellationToken) =>
        AskAsync(partition, () => journals.ReadFilteredAsync(partition, from, maxRecords, filter, cancellationToken));

    private async ValueTask<T> AskAsync<T>(PartitionId partition, Func<ValueTask<T>> ask)
    {
        try
        {
            return await ask().ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Closed && !closing.HasBegun)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The owner of partition {partition} is closing its book; try again.", e);
        }
    }
}
