using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Remote;

/// <summary>Two processes with one partition each, in simulated time. The link between their partitions can be cut.</summary>
public sealed class CommandDeadlineTests : IPartitionNetwork
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);
    private static readonly string s_here = TwoProcesses.KeyIn(0, "wallet"), s_there = TwoProcesses.KeyIn(1, "wallet");

    private readonly SimulatedScheduler _scheduler = new(1);
    private readonly Book[] _books = new Book[2];
    private readonly FaultyLedgerStore _ledgers;
    private bool _isCut;
    private bool _losesRequests;
    private int _messagesLeft = int.MaxValue;

    public CommandDeadlineTests() => _ledgers = new(new MemoryLedgerStore { Scheduler = _scheduler }, _scheduler);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Commands_that_wait_for_locks_are_shed_in_time_and_never_executed(int caller) => Run(async () =>
    {
        _isCut = true;
        var start = _scheduler.Time.GetTimestamp();
        Task<Outcome>[] calls =
        [
            .. Enumerable.Range(0, 10).Select(_ => _books[caller].Send(new Move(s_here, s_there, 1)).AsTask()),
            _books[caller].Send(new Change(s_here, 1)).AsTask(),
        ];
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.InRange(_scheduler.Time.GetElapsedTime(start), s_timeout * 0.89, s_timeout);
        Assert.All(calls,
            call => Assert.Equal(ErrorCode.Unavailable, Assert.IsType<DaybookException>(call.Exception?.InnerException).Code));
        _isCut = false;
        await _scheduler.DelayAsync(s_timeout, _scheduler.Time);
        Assert.Equal((50, 50), (await _books[0].AmountOf(s_here), await _books[1].AmountOf(s_there)));
    });

    [Fact]
    public void Decided_command_is_in_doubt_in_time_and_completes() => Run(async () =>
    {
        _ledgers.Hold();
        var (start, id) = (_scheduler.Time.GetTimestamp(), Books.NewId());

        Assert.IsType<Outcome.InDoubt>(await _books[0].SendAsync(new Move(s_here, s_there, 1), id));

        Assert.InRange(_scheduler.Time.GetElapsedTime(start), s_timeout * 0.95, s_timeout + TimeSpan.FromMilliseconds(5));
        _ledgers.Release();
        await _scheduler.DelayAsync(s_timeout, _scheduler.Time);
        Assert.Equal((49, 51), (await _books[0].AmountOf(s_here), await _books[1].AmountOf(s_there)));
        Assert.IsType<Outcome.Accepted>(await _books[0].OutcomeOfAsync(id));
    });

    [Fact]
    public void Command_whose_partition_leaves_gets_only_the_rest_of_its_timeout() => Run(async () =>
    {
        (_isCut, _losesRequests) = (true, true);
        var start = _scheduler.Time.GetTimestamp();
        var call = _books[0].Send(new Move(s_here, s_there, 1));
        await _scheduler.DelayAsync(s_timeout / 2, _scheduler.Time);
        await _books[0].Node.StopAsync(new PartitionId(0));

        Assert.IsType<Outcome.InDoubt>(await call);
        Assert.InRange(_scheduler.Time.GetElapsedTime(start), s_timeout * 0.95, s_timeout + TimeSpan.FromMilliseconds(5));
    });

    [Fact]
    public void Shed_commands_do_not_pile_up_behind_a_lock_that_is_in_doubt() => Run(async () =>
    {
        var free = Enumerable.Range(0, 100).Select(number => $"free{number}")
            .Where(key => new PartitionMap(2).Of(StreamId.For("wallet", key)).Value == 1).ToList();
        _messagesLeft = 3; // the lock, its grant and the prepare
        Assert.IsType<Outcome.InDoubt>(await _books[0].Send(new Move(s_here, s_there, 1)));
        var calls = new List<Task>();

        for (; calls.Count < 1500; await _scheduler.DelayAsync(s_timeout / 100, _scheduler.Time))
        {
            calls.Add(calls.Count % 20 == 0
                ? _books[1].Send(new Move(s_there, free[1], 1)).AsTask()
                : _books[1].Send(new Change(s_there, 1)).AsTask());
            await _books[1].Send(new Open(free[0], 1)); // keeps the window open
        }

        Assert.InRange(_books[1].Partitions[1].LockWaits, 50, 300);
        await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _messagesLeft = int.MaxValue;
        await _scheduler.DelayAsync(s_timeout, _scheduler.Time);
        Assert.Equal((50, 0), (await _books[1].AmountOf(s_there), _books[1].Partitions[1].LockWaits));
    });

    async ValueTask<byte[]> IPartitionNetwork.AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        if (!_losesRequests)
            return await _books[partition.Value].Node.AnswerAsync(request);
        await _scheduler.DelayAsync(timeout, _scheduler.Time);
        throw new InDoubtException(ErrorCode.Unavailable, "No response came.");
    }

    void IPartitionNetwork.Send(PartitionId to, byte[] message)
    {
        if (!_isCut && _messagesLeft-- > 0)
            _books[to.Value].Node.Receive(message);
    }

    private void Run(Func<Task> test) => _scheduler.Run(async () =>
    {
        var coordinator = new MemoryCoordinator { Scheduler = _scheduler };
        for (var number = 0; number < _books.Length; number++)
        {
            var builder = Books.Builder(_ledgers, coordinator, o => (o.Partitions, o.RequestTimeout) = (2, s_timeout))
                .Configure(o => o.CommandIdScope = CommandIdScope.Automatic) // with a claim, the commands would wait before their locks
                .UseScheduler(_scheduler);
            builder.Setup.UseSeams(_ => new BookSeams { Network = this });
            var book = _books[number] = builder.Start(time: _scheduler.Time);
            await book.ReadyAsync();
            book.Node.Start(new PartitionId(number));
            while (!book.Node.Owns(new PartitionId(number)))
                await _scheduler.DelayAsync(TimeSpan.FromMilliseconds(1), _scheduler.Time);
        }
        foreach (var (book, wallet) in _books.Zip([s_here, s_there]))
        {
            await book.Send(new Open(wallet, 100));
            await book.Send(new Change(wallet, 50));
        }
        await test();
    });
}
