using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Tests.Subscriptions;

namespace Daybook.Core.Tests.Summaries;

public sealed class SparseSurveyTests
{
    private static readonly JournalExtent s_extent = new(default, new(10_000), default, default, false);

    [Theory, InlineData(false), InlineData(true)]
    public void Survey_outlasts_a_takeover_but_needs_a_certain_end(bool mayEndLater) => SharedBook.Run(async shared =>
    {
        var readers = shared.Owner.Client.Transactions with { Rules = new() { Selects = _ => true } };
        var filter = RangeFilter.Of(["log"], null, null, RangeTraits.None)!;
        var sparse = new SparseSteps(new MovingJournal(s_extent with { MayEndLater = mayEndLater }), [s_extent], filter);

        Assert.Equal(!mayEndLater, await sparse.SurveyAsync(TransactionPosition.At(default, [default]), readers, default));
    }, seeds: 1);

    /// <summary>Fails the first attempt at each request.</summary>
    private sealed class MovingJournal(JournalExtent extent) : IStepSource
    {
        private int _calls;

        public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) => Answer(extent);

        public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
            Answer(SequenceBound.None);

        public ValueTask<StepBatch> ReadAsync(
            PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken) =>
            Answer(new StepBatch(extent.End, []));

        private ValueTask<T> Answer<T>(T response) =>
            ++_calls % 2 == 1 ? throw new DaybookException(ErrorCode.NotOwner, "The partition is moving.") : new(response);
    }
}
