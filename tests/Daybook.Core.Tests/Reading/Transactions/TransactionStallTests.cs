using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Reading;

public sealed class TransactionStallTests
{
    [Theory]
    [InlineData(ErrorCode.NotOwner, "no owner")]
    [InlineData(ErrorCode.Closed, "The owner of partition")]
    public async Task Reader_reports_the_partition_without_an_owner_and_delivers_the_transaction_when_it_is_back(
        ErrorCode code, string why)
    {
        await using var book = await new ReadingBed().OpenAsync();
        await book.Send(new Open("a", 100));
        await book.Send(new Change("a", 50));
        var spread = Assert.IsType<Outcome.Accepted>(await book.Send(new Spread("a", ["b", "c", "d", "e", "f"], 1)));
        var away = (await book.PositionsOfAsync(spread)).First(position => position.Partition != spread.Position.Partition).Partition;
        var source = new Outage(book.Client.Transactions.Source(), code) { Away = away };
        await using var reader = await (book.Client.Transactions with { Source = () => source }).OpenAsync(null, isEndless: false, default);
        var reading = ReadAsync(reader);

        await Wait.UntilAsync(
            () => reader.Stall?.Reason.Contains($"partition {away}, which cannot be read: {why}", StringComparison.Ordinal) is true,
            "the stall is reported");
        Assert.Equal(away, reader.Stall!.Partition);
        Assert.False(reader.Position.Covers(spread.Position));
        source.Away = null;

        Assert.Equal([1, 1, 11], await reading);
        Assert.Null(reader.Stall);
    }

    private static async Task<List<int>> ReadAsync(TransactionReader reader)
    {
        var sizes = new List<int>();
        while (await reader.ReadAsync(100, default) is { } run)
            sizes.AddRange(run.Units.Select(unit => unit.Events.Count));
        return sizes;
    }

    private sealed class Outage(IStepSource journals, ErrorCode code) : IStepSource
    {
        private volatile bool _hasFailed;

        public PartitionId? Away { get; set; }

        public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
            journals.BoundAsync(partition, seen, cancellationToken);

        public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) =>
            _hasFailed && partition == Away ? throw Failure() : journals.MeasureAsync(partition, cancellationToken);

        public ValueTask<StepBatch> ReadAsync(
            PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken) =>
            partition == Away ? throw Failure() : journals.ReadAsync(partition, from, size, filter, cancellationToken);

        private DaybookException Failure()
        {
            _hasFailed = true;
            return new DaybookException(code, "no owner");
        }
    }
}
