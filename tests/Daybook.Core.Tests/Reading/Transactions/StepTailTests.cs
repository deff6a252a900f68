using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Reading;

/// <summary>Which readers a journal's tail serves, and what it keeps for them.</summary>
public sealed class StepTailTests
{
    private const long First = 1, Second = 2;

    private readonly MemoryHolder _memory = MemoryAccount.Unlimited().Holder("shared-steps");
    private readonly StepTail _tail;

    public StepTailTests()
    {
        _tail = new StepTail(default, _memory, Scheduler.ThreadPool);
        Ask(First, 0);
        Ask(Second, 0);
    }

    [Fact]
    public void Records_are_kept_until_the_last_reader_has_taken_them()
    {
        Add(0, 3);
        Add(3, 5);

        Assert.Equal([0, 1, 2, 3, 4], Offsets(Ask(First, 0)));
        Assert.Equal([0, 1], Offsets(Ask(Second, 0, records: 2)));
        Assert.NotEqual(0, _memory.Bytes);
        Assert.Equal([2, 3, 4], Offsets(Ask(Second, 2)));
        Assert.Equal(0, _memory.Bytes);
    }

    [Fact]
    public void Fetch_that_the_tail_has_passed_is_dropped()
    {
        Add(0, 2);
        Add(0, 3);

        Assert.Equal([0, 1], Offsets(Ask(First, 0)));
        Assert.Equal(new JournalOffset(2), _tail.Wanted);
    }

    [Fact]
    public void Reader_gets_nothing_that_was_read_before_it_joined()
    {
        Add(0, 3);

        Assert.Equal(TailTurn.Alone, Ask(Second + 1, 0));
    }

    [Fact]
    public void Stalled_reader_holds_a_bounded_amount_and_then_reads_alone()
    {
        for (var offset = 0; offset < 40; offset++)
        {
            Add(offset, offset + 1, bytes: 256 << 10);
            Assert.Equal([offset], Offsets(Ask(First, offset)));
            Assert.InRange(_memory.Bytes, 0, FeedCursor.MaxStepBytes);
        }

        Assert.Equal(TailTurn.Alone, Ask(Second, 0));
    }

    [Fact]
    public void Nothing_is_fetched_for_readers_that_have_enough_or_have_left()
    {
        Add(0, 20, bytes: 256 << 10);
        Assert.Null(_tail.Wanted);

        _tail.Leave(First);
        _tail.Leave(Second);

        Assert.Null(_tail.Wanted);
        Assert.Equal(0, _memory.Bytes);
    }

    [Fact]
    public void After_a_failed_fetch_a_reader_reads_the_records_that_exist_by_itself()
    {
        _tail.Fail();
        Assert.NotNull(Ask(First, 0).WaitsAt);

        _tail.NoteHead(new(1));

        Assert.Equal(TailTurn.Alone, Ask(First, 0));
    }

    private static long[] Offsets(TailTurn turn) => [.. turn.Batch!.Steps.Select(step => step.Position.Offset.Value)];

    private TailTurn Ask(long reader, long from, int records = 100) => _tail.Ask(reader, new(from), records, isFiltered: false);

    private void Add(int from, int next, int bytes = 1)
    {
        var steps = Enumerable.Range(from, next - from).Select(offset => new Position(default, new(offset)))
            .Select(position => new JournalStep(position, TransactionStep.None, default)
            {
                Events = [new RecordedEvent(new("a/1"), new(1), position, "e", new byte[bytes], null!)],
            });
        _tail.Add(new(from), new StepBatch(new(next), [.. steps]), head: new(next), lastReader: Second);
    }
}
