using System.Collections.Concurrent;
using Daybook.Memory;
using Daybook.Reactions;

namespace Daybook.Messaging.Tests;

[EventType("posted.v1")]
public sealed record Posted(int Amount, [Tag] string Auditor);

public sealed record Till(int Amount)
{
    public static Till Create(Posted e) => new(e.Amount);

    public Till Apply(Posted e) => new(Amount + e.Amount);
}

public sealed record Auditor(int Seen)
{
    public static Auditor Create(Posted e) => new(Math.Sign(e.Amount));

    public Auditor Apply(Posted e) => new(Seen + Math.Sign(e.Amount));
}

public sealed record Post(IReadOnlyList<string> Tills);

public static class PostHandlers
{
    public static Decision Handle(Post c, IReadOnlyDictionary<string, Till?> tills) =>
        tills.Keys.Aggregate(Decision.Nothing, (decision, till) => decision.On(till).Emit(new Posted(1, "ann")));
}

/// <summary>Messages name their transaction and count its events, without the copies that tags make.</summary>
public sealed class TransactionHeaderTests
{
    private static readonly Post s_post = new([.. "abcdefgh".Select(letter => $"{letter}")]);

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly QueueBroker _broker = new();

    [Fact]
    public async Task Messages_of_all_partitions_have_the_id_and_size_of_their_transaction()
    {
        await using var book = await Builder().AddOutlet("posts", _broker).OpenAsync();
        var sizes = Enumerable.Range(0, 40).ToDictionary(_ => new CommandId(Guid.NewGuid()), i => 1 + (i % 8));
        var options = CommandOptions.None.With("user", "bob");

        await Task.WhenAll(sizes.Select(each => book.SendAsync(new Post([.. s_post.Tills.Take(each.Value)]), each.Key, options).AsTask()));
        await Wait.UntilAsync(() => _broker.Messages.Count == sizes.Values.Sum(), "all events were published");

        var transactions = _broker.Messages.ToLookup(message => HeaderOf(message, MessageHeaders.Transaction));
        foreach (var (id, size) in sizes)
            Assert.Equal(Enumerable.Repeat($"{size}", size), transactions[$"{id}"].Select(SizeOf));
        Assert.Contains(transactions, messages => messages.DistinctBy(message => message.Recorded.Position.Partition).Count() > 1);
        Assert.All(await book.Streams.ReadAllAsync().ToListAsync(), e => Assert.Equal(options.Headers, e.Recorded.Metadata.Headers));
    }

    [Fact]
    public async Task Transaction_that_was_recorded_without_an_outlet_has_no_size_unless_it_is_one_record()
    {
        var (spread, single) = (new CommandId(Guid.NewGuid()), new CommandId(Guid.NewGuid()));
        await using (var earlier = await Builder().OpenAsync())
        {
            await earlier.SendAsync(s_post, spread);
            var note = new EventData("note", "{}"u8.ToArray());
            await earlier.Streams.AppendAsync(new StreamId("note/1"), ExpectedVersion.Any,
                new[] { note, note with { Type = "daybook.command-cancelled.v1" }, note }, single);
        }

        await using var book = await Builder().AddOutlet("posts", _broker, start: ReactionStart.Beginning).OpenAsync();
        await Wait.UntilAsync(() => _broker.Messages.Count == 10, "all events were published");

        var sizes = _broker.Messages.ToLookup(message => HeaderOf(message, MessageHeaders.Transaction), SizeOf);
        Assert.Equal(new string?[8], sizes[$"{spread}"]);
        Assert.Equal(["2", "2"], sizes[$"{single}"]);
    }

    private static string? SizeOf(OutgoingMessage message) => HeaderOf(message, MessageHeaders.TransactionEvents);

    private static string? HeaderOf(OutgoingMessage message, string name) => message.Headers.FirstOrDefault(each => each.Key == name).Value;

    private DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
        .Configure(o => o.Partitions = 3).AddHandlers(typeof(PostHandlers)).AddAggregate<Auditor>();

    private sealed class QueueBroker : IBroker, IPublisher
    {
        public ConcurrentQueue<OutgoingMessage> Messages { get; } = new();

        public LastMessage? Last => null;

        public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default) => new(this);

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            foreach (var message in messages)
                Messages.Enqueue(message);
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
