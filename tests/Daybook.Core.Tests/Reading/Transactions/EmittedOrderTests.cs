using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;

namespace Daybook.Core.Tests.Reading;

/// <summary>Readers get the events of one command as they were emitted.</summary>
public sealed class EmittedOrderTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Theory, InlineData(1), InlineData(3)]
    public async Task Local_and_remote_readers_get_the_emitted_order(int partitions)
    {
        await using var book = await OpenAsync(partitions);
        var (random, keys) = (new Random(1), "abcdefgh".ToCharArray());
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ =>
        {
            random.Shuffle(keys);
            return SendAsync(book, new($"{keys[0]}", $"{keys[1]}", $"{keys[2]}", new string(random.GetItems(keys[..3], 5))));
        }));
        foreach (var key in keys)
            await book.ReadAsync<Hand>($"{key}"); // waits for the participants

        foreach (var streams in new[] { book.Streams, LoopbackNetwork.ClientOf(book).Streams })
        {
            var commands = await streams.ReadTransactionsAsync().ToListAsync();
            var events = await streams.ReadAllAsync().ToListAsync();
            Assert.Equal((100, 500), (commands.Count, events.Count));
            Assert.All(commands, each => Assert.Equal([0, 1, 2, 3, 4], each.Events.Select(e => ((Dealt)e.Deserialize()).Card)));
            Assert.All(events.GroupBy(e => e.Recorded.Position, e => ((Dealt)e.Deserialize()).Card),
                record => Assert.Equal(record.Order(), record));
        }
    }

    [Theory]
    [InlineData("aab", "")]
    [InlineData("bab", "010002")]
    public async Task Ranks_are_stored_only_if_needed(string emitted, string ranks)
    {
        await using var book = await OpenAsync(1);

        var outcome = await SendAsync(book, new("b", "a", "c", emitted));

        var journal = await new StoredBook(_ledgers, _records).ReadJournalAsync(default, default);
        var entry = await journal!.Reader.ReadAsync(outcome.Position.Offset, outcome.Position.Offset.Plus(1), default).FirstAsync();
        Assert.EndsWith($"327D{ranks}", Convert.ToHexString(entry.RecordAt(outcome.Position.Offset).Body), StringComparison.Ordinal);
        Assert.Equal(emitted, string.Concat(await book.Streams.ReadAllAsync().Select(e => e.Recorded.Stream.Key).ToListAsync()));
    }

    private static async Task<Outcome.Accepted> SendAsync(Book book, Deal deal) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(deal, new CommandId(Guid.NewGuid())));

    private ValueTask<Book> OpenAsync(int partitions) =>
        new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).AddHandlers(typeof(Dealer))
            .Configure(o => o.Partitions = partitions).OpenAsync();

    [EventType("emitted.dealt")]
    internal sealed record Dealt(int Card);

    internal sealed record Deal(string First, string Second, string Third, string Turns);

    internal sealed record Hand(int Cards)
    {
        public static Hand Create(Dealt e) => new(1);

        public Hand Apply(Dealt e) => new(Cards + 1);
    }

    internal static class Dealer
    {
        public static Decision Handle(Deal c, Hand? first, Hand? second, Hand? third) => c.Turns.Index().Skip(1).Aggregate(
            Decision.On($"{c.Turns[0]}").Emit(new Dealt(0)), (decision, turn) => decision.On($"{turn.Item}").Emit(new Dealt(turn.Index)));
    }
}
