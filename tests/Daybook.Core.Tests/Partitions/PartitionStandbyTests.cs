using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Partitions;

public sealed class PartitionStandbyTests
{
    private static readonly JournalIdentity s_journal = new(default, 1, default);

    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());
    private readonly MemoryCoordinator _records = new();
    private readonly TaskCompletionSource _caughtUp = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task J6_standby_ends_with_the_state_of_a_full_replay_whether_or_not_the_old_owner_has_left_in_order(bool inOrder)
    {
        await using var book = await OpenAsync();
        await FillAsync(book);
        var (standby, following, lease) = await FollowAsync();
        await _caughtUp.Task;
        await FillAsync(book);
        if (inOrder)
            await book.DisposeAsync();
        await lease.DisposeAsync();
        await following;
        await ExpectWholeAsync(standby, 400);
    }

    [Theory, InlineData(ErrorCode.Unavailable), InlineData(ErrorCode.Corrupted)]
    public async Task Standby_that_cannot_read_tries_again(ErrorCode failure)
    {
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (var book = await OpenAsync())
            await FillAsync(book);
        _ledgers.ThrowFromReads = _ =>
        {
            failed.TrySetResult();
            return new DaybookException(failure, "The store cannot be read.");
        };
        var (standby, following, lease) = await FollowAsync();
        await failed.Task;
        Assert.False(_caughtUp.Task.IsCompleted);
        _ledgers.ThrowFromReads = null;
        await _caughtUp.Task.WaitAsync(Wait.Limit);
        await lease.DisposeAsync();
        await following;
        await ExpectWholeAsync(standby, 200);
    }

    [Fact, Soak]
    public async Task J6_standby_replays_everything_when_what_came_next_was_truncated_meanwhile()
    {
        await using var book = await OpenAsync();
        await FillAsync(book);
        var (standby, following, lease) = await FollowAsync();
        await _caughtUp.Task;
        await lease.DisposeAsync();
        await following;
        while (await book.TruncateAsync(default, book.Partitions[0].Head!.Value) == default)
            await FillAsync(book);
        await book.DisposeAsync();
        await ExpectWholeAsync(standby, 400);
    }

    private async Task<(PartitionStandby Standby, Task Following, IAsyncDisposable Lease)> FollowAsync()
    {
        var held = await _records.AcquireAsync("partition");
        var follower = new JournalFollower(new StoredBook(_ledgers, _records), s_journal, NewRecovery);
        var standby = new PartitionStandby(follower, Scheduler.ThreadPool, TimeProvider.System)
        {
            CaughtUp = () => _caughtUp.TrySetResult(),
        };
        return (standby, standby.AwaitAsync(_records.AcquireAsync("partition").AsTask()).AsTask(), held);
    }

    private async Task ExpectWholeAsync(PartitionStandby standby, int commands)
    {
        var takeover = new JournalTakeover(_ledgers, _records, s_journal, Scheduler.ThreadPool, standby.Follower.Reader);
        await using var journal = await takeover.RunAsync(new Epoch(100), default);
        using var heads = new HeadIndexer(new JournalHeads(journal), HeadMemory.Default(Scheduler.ThreadPool));
        var state = await standby.CompleteAsync(journal, heads, default);
        var replayed = await NewRecovery().RunAsync(new JournalReader(_ledgers, s_journal.Key, journal.Manifest), journal.RecoveredNext,
            default);
        Assert.True(state.Commands.Count > commands);
        Assert.Equal(replayed.Commands.InOrder(), state.Commands.InOrder());
        Assert.Equal(await HeadsAsync(replayed), await HeadsAsync(state));

        async Task<List<(string, StreamView)>> HeadsAsync(PartitionState of) =>
            await heads.Open.ListAsync(of.Streams, "", default).Select(each => (each.Name, each.Head.View)).ToListAsync();
    }

    private static PartitionRecovery NewRecovery() => new(10_000, warning => throw warning);

    private ValueTask<Book> OpenAsync() =>
        Books.OpenAsync(_ledgers, _records, options => (options.Partitions, options.LedgerBytes) = (1, 1024 * 1024));

    private static async Task FillAsync(Book book)
    {
        await book.Insist(new Open("a", int.MaxValue));
        for (var i = 0; i < 200; i++)
            await book.Insist(new Change("a", 1));
    }
}
