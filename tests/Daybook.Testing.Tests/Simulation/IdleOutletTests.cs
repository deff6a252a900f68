using Daybook.Memory;
using Daybook.Messaging;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Simulation;

/// <summary>An outlet has nothing to publish while its broker loses messages.</summary>
public sealed class IdleOutletTests
{
    private readonly SimulatedScheduler _scheduler = new(seed: 1);
    private readonly Broker _broker = new();

    [Theory]
    [InlineData(0, 3, 1)]
    [InlineData(1, 3, 2)]
    [InlineData(2, 3, 2)]
    [InlineData(3, 0, 1)]
    public void Lost_tail_is_published_again_without_traffic(int lost, int messages, int claims) => _scheduler.Run(async () =>
    {
        var (ledgers, coordinator) = (new MemoryLedgerStore { Scheduler = _scheduler }, new MemoryCoordinator { Scheduler = _scheduler });
        await using var book = await OpenAsync(ledgers, coordinator);
        await JotAsync(book, events: 1);
        await JotAsync(book, events: 2);

        _broker.Messages.RemoveRange(3 - lost, lost);
        await _scheduler.DelayAsync(TimeSpan.FromMinutes(2), _scheduler.Time);

        Assert.Equal(Enumerable.Range(1, messages), _broker.Messages.Select(message => (int)message.Recorded.Version.Value));
        Assert.Equal(claims, _broker.Claims);
    });

    [Theory, InlineData(0), InlineData(1)]
    public void Paused_outlet_leaves_its_broker_alone_and_then_publishes_each_message_once(int lost) => _scheduler.Run(async () =>
    {
        var (ledgers, coordinator) = (new MemoryLedgerStore { Scheduler = _scheduler }, new MemoryCoordinator { Scheduler = _scheduler });
        await using (var first = await OpenAsync(ledgers, coordinator))
        {
            await JotAsync(first, events: 2);
            await first.Admin.PauseConsumerAsync("reaction:notes");
            _broker.Messages.RemoveRange(2 - lost, lost);
            await JotAsync(first, events: 1);
        }
        await using var book = await OpenAsync(ledgers, coordinator);
        await JotAsync(book, events: 1);
        Assert.Equal((1, 2 - lost), (_broker.Claims, _broker.Messages.Count));

        await book.Admin.ResumeConsumerAsync("reaction:notes");
        await JotAsync(book, events: 1);

        Assert.Equal([1, 2, 3, 4, 5], _broker.Messages.Select(message => message.Recorded.Version.Value));
    });

    private ValueTask<Book> OpenAsync(MemoryLedgerStore ledgers, MemoryCoordinator coordinator) => new DaybookBuilder()
        .UseScheduler(_scheduler).UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(coordinator))
        .Configure(o => o.Partitions = 1).AddEvent<Jotted>().AddOutlet("notes", _broker).OpenAsync(null, _scheduler.Time);

    /// <summary>Appends one record, and then waits long enough for an idle outlet to check its broker.</summary>
    private async Task JotAsync(Book book, int events)
    {
        var jotted = Enumerable.Repeat(new EventData("jotted.v1", "{}"u8.ToArray()), events).ToArray();
        await book.Streams.AppendAsync(new StreamId("note/1"), ExpectedVersion.Any, jotted, new CommandId(_scheduler.NewId()));
        await _scheduler.DelayAsync(TimeSpan.FromMinutes(2), _scheduler.Time);
    }

    [EventType("jotted.v1")]
    public sealed record Jotted;

    private sealed class Broker : IBroker, IReadablePublisher
    {
        public List<OutgoingMessage> Messages { get; } = [];

        public int Claims { get; private set; }

        public LastMessage? Last { get; private set; }

        public async ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
        {
            Claims++;
            Last = await ReadLastAsync(cancellationToken);
            return this;
        }

        public ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default) => new(Messages is [.., var last]
            ? LastMessage.Read("the list", name => last.Headers.FirstOrDefault(header => header.Key == name).Value)
            : null);

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            Messages.AddRange(messages);
            return default;
        }

        public ValueTask DisposeAsync() => default;
    }
}
