using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Core.Tests.Reading;

/// <summary>A reader that must count branches before it can go on.</summary>
public sealed class TransactionCensusTests
{
    [Fact]
    public async Task Traffic_on_another_partition_does_not_starve_a_decision_whose_branch_was_truncated()
    {
        var journals = new RandomJournals(seed: 0, turns: 0);
        journals.Journals[0].Add(new(default, TransactionStep.Decided, new(default, new(1), 1)) { Participants = [new(1)] });
        var extents = journals.Extents;
        extents[1] = extents[1] with { Start = new(5), End = new(5) };
        await using var book = await new ReadingBed().OpenAsync();
        var source = new Steps(journals, extents, busy: new PartitionId(2));
        var readers = book.Client.Transactions with { Source = () => source, Scheduler = new InlineScheduler() }; // batches arrive at once
        await using var reader = await readers.OpenAsync(null, isEndless: true, default);

        var units = new List<MergedUnit>();
        for (var reads = 0; reads < 200 && units.Count == 0; reads++)
            units.AddRange((await reader.ReadAsync(100, default))!.Units);

        Assert.True(Assert.Single(units).LacksEvents);
    }

    [Fact]
    public async Task Build_that_is_limited_to_a_position_among_placed_records_reaches_it()
    {
        var journals = new RandomJournals(seed: 1, turns: 400);
        journals.Repartition();
        var source = new Steps(journals, journals.Extents, busy: null);
        await using var book = await new ReadingBed().OpenAsync();
        await using var shown = await OpenAsync(book, source);
        for (var units = 0; units < 10;)
            units += (await shown.ReadAsync(1, default))!.Units.Count;
        var limit = new BuildLimit(
            feed => new EndedFeed(feed.Partition, feed.Epoch, shown.Position.NextOf(feed.Partition)),
            book.Partitions.Select(each => each.Partition), new Epoch(1));
        await using var limited = await OpenAsync(book, source, limit);

        while (book.Partitions.Any(each => limited.Position.NextOf(each.Partition) < limit.Of(each.Partition)))
            await limited.ReadAsync(100, default).AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(shown.Position.ToString(), limited.Position.ToString());
    }

    private static ValueTask<TransactionReader> OpenAsync(Book book, IStepSource source, BuildLimit? limit = null) =>
        (book.Client.Transactions with { Source = () => source, Rules = new() { Limit = limit } })
            .OpenAsync(null, isEndless: true, default);

    private sealed record EndedFeed(PartitionId Partition, Epoch Epoch, JournalOffset Head) : IEventFeed
    {
        public async ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default)
        {
            await Task.Delay(from < Head ? 0 : Timeout.Infinite, cancellationToken);
            return new FeedBatch(from, Head, []);
        }
    }

    /// <summary>The busy partition always has another record.</summary>
    private sealed class Steps(RandomJournals book, JournalExtent[] extents, PartitionId? busy) : IStepSource
    {
        public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
            new(SequenceBound.None);

        public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) =>
            new(extents[partition.Value]);

        public async ValueTask<StepBatch> ReadAsync(
            PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken)
        {
            JournalStep[] steps = [.. book.Journals[partition.Value].Skip((int)from.Value).Take(size.Records)];
            await Task.Delay(steps.Length > 0 || partition == busy ? 0 : Timeout.Infinite, cancellationToken);
            return new StepBatch(from.Plus(Math.Max(steps.Length, 1)), steps);
        }
    }
}
