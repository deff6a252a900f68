using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Remote;

/// <summary>The owner needs longer for a client's request than the client's timeout.</summary>
[Slow]
public sealed class SlowRequestTests : IPartitionNetwork
{
    private const int Changes = 1200; // more than the command window, which a truncation keeps

    private readonly ManualTime _time = new();
    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());
    private BookNode _node = null!;
    private int _attempts;
    private int _timeouts;

    [Fact]
    public async Task Page_of_a_feed_arrives() => Assert.NotEmpty(
        (await SlowlyAsync(client => client.Partitions.ReadFeedAsync(default, default, 100, default).AsTask())).Events);

    [Fact]
    public async Task Truncation_completes() =>
        Assert.True((await SlowlyAsync(client => client.TruncateAsync(default, new JournalOffset(200), default).AsTask())).Value > 0);

    [Fact]
    public async Task Events_of_a_stream_arrive() => Assert.Equal(Changes + 1,
        await SlowlyAsync(client => client.Streams.ReadAsync(StreamId.For("wallet", "a")).CountAsync().AsTask()));

    [Fact]
    public async Task Earlier_state_arrives() => Assert.Equal(2,
        (await SlowlyAsync(client => client.ReadAsync<Wallet>("a", new StreamVersion(3), default).AsTask())).State!.Amount);

    [Fact]
    public async Task Sender_knows_how_long_its_commands_have_been_waiting()
    {
        await using var book = await Books.Builder(_ledgers, options: o => (o.Partitions, o.RequestTimeout) = (1, TimeSpan.FromMinutes(1)))
            .OpenAsync(time: _time);
        var (client, id, store) = (LoopbackNetwork.ClientOf(book), Books.NewId(), new TaskCompletionSource());
        var (remote, first) = ((RemotePartitions)client.Partitions, await book.SendAsync(new Open("a", 100), id));
        _ledgers.StuckReads = store.Task;

        var retry = client.SendAsync(new Open("a", 100), id, null, default);
        _time.Advance(TimeSpan.FromSeconds(11));
        var waiting = remote.CommandsWaitingFor(default);
        store.SetResult();

        Assert.Equal(first, await retry);
        Assert.Equal((TimeSpan.FromSeconds(11), TimeSpan.Zero), (waiting, remote.CommandsWaitingFor(default)));
    }

    [Fact]
    public async Task Work_starts_once_for_all_attempts_and_is_cancelled_when_nobody_asks_any_more()
    {
        var (slow, ticket, started) = (new SlowResponses(_time), Guid.NewGuid(), new List<CancellationToken>());
        for (var attempt = 0; attempt < 20; attempt++)
        {
            var polling = slow.PollAsync(ticket, Start);
            _time.Advance(SlowResponses.Attempt);
            Assert.Null(await polling);
        }

        Assert.False(Assert.Single(started).IsCancellationRequested);
        _time.Advance(SlowResponses.Abandoned);
        Assert.True(started[0].IsCancellationRequested);

        Task<byte[]> Start(CancellationToken abandoned)
        {
            started.Add(abandoned);
            return new TaskCompletionSource<byte[]>().Task;
        }
    }

    async ValueTask<byte[]> IPartitionNetwork.AskAsync(PartitionId partition, byte[] question, TimeSpan patience)
    {
        var answer = _node.AnswerAsync(question).AsTask().WaitAsync(patience, _time);
        Interlocked.Increment(ref _attempts);
        try
        {
            return await answer;
        }
        catch (TimeoutException e)
        {
            Interlocked.Increment(ref _timeouts);
            throw new InDoubtException(ErrorCode.Unavailable, "No answer came.", e);
        }
    }

    void IPartitionNetwork.Send(PartitionId to, byte[] message) => _node.Receive(message);

    /// <summary>Holds the store's reads for twice the request timeout.</summary>
    private async Task<T> SlowlyAsync<T>(Func<BookClient, Task<T>> ask)
    {
        var builder = Books.Builder(_ledgers,
            options: o => (o.Partitions, o.CommandWindow, o.RequestTimeout) = (1, 1000, SlowResponses.Attempt * 2));
        builder.Setup.UseSeams(_ => new BookSeams { Limits = limits => limits with { LedgerBytes = 5000 } });
        await using var book = await builder.OpenAsync(time: _time);
        await book.Send(new Open("a", 100));
        for (var i = 0; i < Changes; i++)
            await book.Send(new Change("a", 1));
        await book.Node.PrepareToStopAsync(default); // takes a recovery point, up to which the journal can be truncated
        var store = new TaskCompletionSource();
        (_node, _ledgers.StuckReads) = (book.Node, store.Task);

        var asking = ask(BookClient.Remote(book.Client.Models, _node.Book, this, new(), book.Options, book.Scheduler, _time, null));
        for (var attempt = 1; attempt <= 4; attempt++)
        {
            await Wait.UntilAsync(() => Volatile.Read(ref _attempts) >= attempt, "the client asked again");
            _time.Advance(SlowResponses.Attempt);
        }

        Assert.False(asking.IsCompleted);
        store.SetResult();
        var answer = await asking;
        Assert.Equal(0, _timeouts);
        return answer;
    }
}
