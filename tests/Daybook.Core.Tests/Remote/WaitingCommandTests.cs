using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Remote;

/// <summary>A process whose only partition is claimed by an owner that responds to no request, in simulated time.</summary>
public sealed class WaitingCommandTests : IDisposable
{
    private const int Many = 100;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30), s_soon = TimeSpan.FromSeconds(2);

    private readonly SimulatedScheduler _scheduler = new(1);
    private readonly Network _network;
    private Book _book = null!;

    public WaitingCommandTests() => _network = new Network(_scheduler);

    [Fact]
    public void Closing_leaves_sent_commands_in_doubt_and_refuses_the_others() => Run(async () =>
    {
        var calls = await SendManyAsync();
        var sent = _network.Requests;

        await _book.DisposeAsync();
        await PassAsync(s_soon);

        await AssertEndedAsync(calls, sent);
    });

    [Fact]
    public void Command_to_a_closed_book_is_not_sent() => Run(async () =>
    {
        await _book.DisposeAsync();

        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => SendAsync("late"))).Code);
        Assert.Equal(0, _network.Requests);
    });

    [Fact]
    public void Commands_end_when_the_network_is_disposed_first() => Run(async () =>
    {
        var calls = await SendManyAsync();
        var sent = _network.Requests;

        _network.Dispose();
        await PassAsync(s_soon);

        await AssertEndedAsync(calls, sent);
    });

    [Theory]
    [InlineData("plain")]
    [InlineData("append")]
    [InlineData("pipeline")]
    public void Cancelled_command_leaves_the_queue_and_its_admission(string way) => Run(async () =>
    {
        await SendManyAsync();
        using var caller = new CancellationTokenSource();
        var (command, id) = (new Open("cancelled", 1), Books.NewId());
        var call = way switch
        {
            "plain" => _book.SendAsync(command, id, cancellationToken: caller.Token).AsTask(),
            "append" => _book.Client.Streams.AppendAsync(
                new StreamId("raw"), ExpectedVersion.Any, new[] { new EventData("noted", "{}"u8.ToArray()) }, id, null, caller.Token)
                .AsTask(),
            _ => _book.Client.SendAsync(model => SentCommand.Of(model, command), id, null, null, caller.Token).AsTask(),
        };
        await PassAsync(s_soon);
        await Assert.ThrowsAsync<DaybookException>(() => SendAsync("one-too-many"));

        await _scheduler.CancelAsync(caller);
        await PassAsync(s_soon);

        Assert.True(call.IsCanceled);
        var next = SendAsync("next");
        await PassAsync(s_soon);
        Assert.False(next.IsCompleted);
    });

    public void Dispose() => _network.Dispose();

    private async Task AssertEndedAsync(Task<Outcome>[] calls, int sent)
    {
        Assert.All(calls, call => Assert.True(call.IsCompleted));
        Assert.InRange(sent, 1, Many - 1);
        Assert.All(await Task.WhenAll(calls[..sent]), outcome => Assert.IsType<Outcome.InDoubt>(outcome));
        Assert.All(calls[sent..], call => Assert.Equal(ErrorCode.Closed, (call.Exception?.InnerException as DaybookException)?.Code));
        Assert.Equal(sent, _network.Requests);
    }

    private async Task<Task<Outcome>[]> SendManyAsync()
    {
        var calls = Enumerable.Range(0, Many).Select(number => SendAsync($"k{number}")).ToArray();
        await PassAsync(s_soon);
        return calls;
    }

    private async Task<Outcome> SendAsync(string wallet) => await _book.Send(new Open(wallet, 1));

    private Task PassAsync(TimeSpan time) => _scheduler.DelayAsync(time, _scheduler.Time);

    private void Run(Func<Task> test) => _scheduler.Run(async () =>
    {
        var builder = Books.Builder(new MemoryLedgerStore { Scheduler = _scheduler }, new MemoryCoordinator { Scheduler = _scheduler },
            o => (o.Partitions, o.RequestTimeout, o.MaxRequestsInFlight) = (1, s_timeout, Many + 1)).UseScheduler(_scheduler);
        builder.Setup.UseSeams(_ => new BookSeams { Network = _network });
        _book = builder.Start(time: _scheduler.Time);
        await _book.ReadyAsync();
        await PassAsync(s_soon);
        await test();
    });

    private sealed class Network(SimulatedScheduler scheduler) : ClusterNetwork(scheduler, scheduler.Time, NullLoggerFactory.Instance)
    {
        /// <summary>How many commands were sent.</summary>
        public int Requests { get; private set; }

        public override IEnumerable<object> Candidates() => ["owner"];

        protected override Task SendAsync(object peer, byte[] frame)
        {
            Requests += LetterFrame.Read(frame).Letters.Count(letter => !letter.IsInquiry && RpcFrame.IsWrite(letter.Bytes));
            Receive(peer, new LetterFrame(Claims.Of(1, _ => Claim.Owning), []).ToBytes());
            return Task.CompletedTask;
        }
    }
}
