using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Records;

/// <summary>The record of a reaction's progress. Never change a pinned text.</summary>
public sealed class ProgressRecordTests
{
    private const string Key = "reactions/pay.3";

    private static readonly DateTimeOffset s_start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("""{"format":1,"epoch":7,"history":[[1767225601,0],[1767225661,42]]}""")]
    [InlineData("""{"format":1,"epoch":7,"history":[[1767225601,42]],"isTentative":true}""")]
    [InlineData("""{"format":1,"epoch":7,"history":[[1767225601,42]],"isRetired":true}""")]
    [InlineData("""{"format":1,"epoch":7,"history":[[1,42]],"published":{"offset":40,"id":"00112233-4455-6677-8899-aabbccddeeff"}}""")]
    public void Record_is_read_and_written_as_pinned(string pinned)
    {
        var read = ProgressState.Parse(new CoordinationRecord(Key, Encoding.UTF8.GetBytes(pinned), 0));
        Assert.Equal((7, 42), (read.Epoch, read.Next.Value));
        Assert.Equal(pinned, Encoding.UTF8.GetString(read.ToBytes()));
        Assert.Equal(Key, ProgressRecords.KeyOf("reaction:pay", new PartitionId(3)));
    }

    [Fact]
    public void History_of_ten_years_is_small_and_lags_by_at_most_an_eighth_of_the_age()
    {
        const int Days = 3650;
        var state = ProgressState.StartingAt(default, default, s_start);
        for (var day = 1; day <= Days; day++)
            state = state.Advance(new JournalOffset(day), null, default, s_start.AddDays(day));
        Assert.InRange(state.History.Count, 2, 130);
        for (var day = 0; day <= Days; day += 73)
            Assert.InRange(state.Before(s_start.AddDays(day + 0.5)).Next.Value, day - ((Days - day) / 8), day);
    }

    [Theory]
    [InlineData(2, 12)]
    [InlineData(15, 15)]
    [InlineData(30, 20)]
    public void Restored_progress_is_where_a_feed_can_read(long recorded, long expected)
    {
        var (partition, state) = (new PartitionId(3), ProgressState.StartingAt(new JournalOffset(recorded), new Epoch(7), s_start));
        var journal = new JournalManifest { Start = new JournalOffset(10), Timers = new CarriedTimers(null, new JournalOffset(12)) };
        var cut = new BookCut(
            [0, 0, 0, 20], new Dictionary<PartitionId, JournalManifest> { [partition] = journal }, new Dictionary<LedgerId, LedgerEnd>());
        var restored = ProgressCopies.Restore([new CoordinationRecord(Key, state.ToBytes(), 0)], cut, dropped: null);
        Assert.Equal(expected, ProgressState.Parse(Assert.Single(restored)).Next.Value);
    }

    [Theory]
    [InlineData(null, 4)]
    [InlineData("""{"format":1,"epoch":7,"history":[[1,9]],"isTentative":true}""", 4)]
    [InlineData("""{"format":1,"epoch":7,"history":[[1,9]]}""", 9)]
    [InlineData("""{"format":1,"epoch":7,"history":[[1,2]]}""", 4)]
    [InlineData("""{"format":1,"epoch":7,"history":[[1,2]],"isRetired":true}""", 2)]
    public void Copy_adopts_the_checkpoint_of_the_sink_unless_the_book_knows_better(string? recorded, long expected)
    {
        List<CoordinationRecord> records = recorded is null ? [] : [new(Key, Encoding.UTF8.GetBytes(recorded), 0)];
        ReactionProgress[] sink = [new("reaction:pay", new Position(new PartitionId(3), new JournalOffset(4)))];
        Assert.Equal(expected, ProgressState.Parse(Assert.Single(ProgressCopies.Adopt(records, sink, s_start))).Next.Value);
    }
}
