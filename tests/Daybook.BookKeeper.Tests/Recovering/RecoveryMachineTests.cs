using Daybook.BookKeeper.Quorums;
using Daybook.BookKeeper.Recovering;
using Daybook.BookKeeper.Wire;

namespace Daybook.BookKeeper.Tests.Recovering;

/// <summary>A recovery without its driver, of a ledger whose last segment begins at entry 5.</summary>
public sealed class RecoveryMachineTests
{
    private const long Fence = -1;
    private readonly LedgerWorld _world = new(new QuorumSizes(3, 3, 2), [(0, ["b1", "b2", "b4"]), (5, LedgerWorld.Three)]);
    private readonly RecoveryMachine _machine;

    public RecoveryMachineTests()
    {
        _machine = new RecoveryMachine(_world.Now.InRecovery(), _world.Credentials, _world.Selection);
        _machine.Start();
        Requests();
    }

    [Fact]
    public void One_window_of_entries_is_read_once_the_ledger_is_fenced()
    {
        Assert.Equal(0, Answer(Fence, BookieStatus.NoEntry, 0));
        Assert.Equal(3 * RecoveryMachine.Window, Answer(Fence, BookieStatus.NoEntry, 1));
        Assert.Equal(0, Answer(Fence, BookieStatus.NoEntry, 2));
    }

    [Fact]
    public void L17_success_without_an_entry_is_no_answer_to_a_fence()
    {
        Answer(Fence, BookieStatus.Ok, 0, 1);
        Assert.Equal(BookKeeperError.NotEnoughBookies, _machine.Failure?.Error);
    }

    [Fact]
    public void Fence_that_fails_has_the_last_error_as_its_cause()
    {
        Answer(Fence, BookieStatus.IoError, 0, 1);
        Assert.Equal(BookKeeperError.ReadFailed, Assert.IsType<BookKeeperException>(_machine.Failure?.InnerException).Error);
    }

    [Fact]
    public void Read_that_is_not_authorized_ends_the_recovery_at_once()
    {
        Answer(Fence, BookieStatus.NoEntry, 0, 1);
        Answer(6, BookieStatus.Unauthorized, 2);
        Assert.Equal(BookKeeperError.Unauthorized, _machine.Failure?.Error);
    }

    [Fact]
    public void L6_nothing_is_written_behind_an_entry_that_cannot_be_decided()
    {
        Answer(Fence, BookieStatus.NoEntry, 0, 1);
        Give(6);
        Assert.Equal(0, Answer(5, BookieStatus.TimedOut, 0, 1, 2));
        Assert.Null(_machine.Closed);
        Assert.Contains("too few bookies know whether the entry exists", _machine.Failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Last_entry_is_asked_for_once_and_one_copy_gives_the_length()
    {
        Answer(Fence, BookieStatus.NoEntry, 0, 1);
        Assert.Equal(3, Answer(5, BookieStatus.NoEntry, 0, 1, 2));
        Answer(4, BookieStatus.TimedOut, 1, 2);
        Give(4);
        Assert.Equal((new EntryId(4), OldWriter.LengthOf(4)), (_machine.Closed!.LastEntry, _machine.Closed.Length));
    }

    [Fact]
    public void L6_ledger_whose_last_entry_nobody_gives_is_not_closed()
    {
        Answer(Fence, BookieStatus.NoEntry, 0, 1);
        Answer(5, BookieStatus.NoEntry, 0, 1);
        Answer(4, BookieStatus.NoEntry, 0, 1, 2);
        Assert.Null(_machine.Closed);
        Assert.Contains("no bookie returned the last acknowledged entry", _machine.Failure?.Message, StringComparison.Ordinal);
    }

    /// <returns>How many requests follow.</returns>
    private int Answer(long entry, BookieStatus status, params int[] positions)
    {
        foreach (var position in positions)
            Take(position, new ReadResponse(status, LedgerWorld.Ledger, new EntryId(entry)));
        return Requests();
    }

    private void Give(long entry)
    {
        _world.Store(entry, 3, "b1");
        Take(0, _world.Bookies["b1"].Read(new ReadRequest(LedgerWorld.Ledger, new EntryId(entry))));
    }

    private void Take(int position, ReadResponse response)
    {
        var segment = response.Entry == EntryId.None ? _world.Now.Current : _world.Now.SegmentOf(response.Entry);
        _machine.Take(new ReadAnswered(segment.Bookies[position], position, response.Entry, response));
    }

    private int Requests()
    {
        var count = 0;
        while (_machine.TryNext(out _))
            count++;
        return count;
    }
}
