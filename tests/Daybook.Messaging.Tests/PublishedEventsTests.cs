using Daybook.Memory;
using Daybook.Reactions;

namespace Daybook.Messaging.Tests;

/// <summary>Which events an outlet publishes.</summary>
public sealed class PublishedEventsTests
{
    private const string Cancelled = "daybook.command-cancelled.v1";

    private static readonly StreamId s_stream = new("note/1");

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly ListBroker _broker = new();

    [Fact]
    public async Task Outlet_publishes_foreign_events_and_none_of_the_engine()
    {
        await using var book = await Builder().AddOutlet("notes", _broker).OpenAsync();
        await AppendAsync(book, "noted.v1", Cancelled);
        await book.Projections.WaitForAsync("reaction:notes", (await AppendAsync(book, "reading")).Position);
        Assert.Equal(["noted.v1", "reading"], _broker.Types);
    }

    [Fact]
    public async Task Outlet_continues_after_an_event_of_the_engine_that_an_earlier_release_published()
    {
        Position next;
        await using (var earlier = await Builder().OpenAsync())
        {
            await AppendAsync(earlier, "noted.v1", Cancelled);
            var read = await earlier.Streams.ReadAllAsync(filter: new EventFilter { Types = [Cancelled] }).SingleAsync();
            var (id, bookId) = (IdempotencyId.Of("notes", read.Recorded).Value, Guid.Parse(read.Checkpoint.ToString()[..32]));
            _broker.Last = new LastMessage(id, bookId, "notes", default, new Epoch(1), read.Recorded.Position.Offset);
            next = (await AppendAsync(earlier, "noted.v1")).Position;
        }
        await using var book = await Builder().AddOutlet("notes", _broker, start: ReactionStart.Beginning).OpenAsync();
        await book.Projections.WaitForAsync("reaction:notes", next);
        Assert.Equal(["noted.v1"], _broker.Types);
    }

    private DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
        .Configure(o => o.Partitions = 1).AddEvent<Noted>();

    private static async Task<Outcome.Accepted> AppendAsync(Book book, params string[] types) =>
        Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(s_stream, ExpectedVersion.Any,
            Array.ConvertAll(types, type => new EventData(type, """{"number":1,"name":"x"}"""u8.ToArray())),
            new CommandId(Guid.NewGuid())));

    private sealed class ListBroker : IBroker, IPublisher
    {
        public List<string> Types { get; } = [];

        public LastMessage? Last { get; set; }

        public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default) => new(this);

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            Types.AddRange(messages.Select(message => message.Recorded.Type));
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
