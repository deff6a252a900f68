using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Timers;

namespace Daybook.Core.Tests.Tags;

/// <summary>A reader of a category gets each tagged event of that category once, in the order of its stream.</summary>
public sealed class TaggedReadingTests
{
    private static readonly EventFilter s_players = new() { Category = "player" };

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Category_has_each_event_once_in_the_first_of_its_streams(int partitions)
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Matches))
            .Configure(o => o.Partitions = partitions).OpenAsync();
        for (var i = 0; i < 3; i++)
        {
            var accepted = Assert.IsType<Outcome.Accepted>(await book.Insist(new Play($"c{i}", "ann", "bob")));
            await book.PositionsOfAsync(accepted);
        }
        string[] expected = [.. Enumerable.Range(1, 6).Select(i => $"player/ann {i} {(i % 2 == 1 ? "played" : "paid")}")];
        foreach (var streams in new[] { book.Streams, LoopbackNetwork.ClientOf(book).Streams })
        {
            var read = await streams.ReadAllAsync(filter: s_players).ToListAsync();
            Assert.Equal(expected, read.Select(Text));
            for (var i = 0; i < read.Count; i++)
                Assert.Equal(expected[(i + 1)..], await streams.ReadAllAsync(read[i].Checkpoint, s_players).Select(Text).ToListAsync());
            Assert.Equal(3, await streams.ReadAllAsync(filter: new EventFilter { Category = "court" }).CountAsync());
            Assert.Equal(6, await streams.ReadAllAsync().CountAsync());
        }
    }

    [Fact]
    public void Parked_copy_can_be_replayed() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder.AddHandlers(typeof(Matches)), partitions: 4);
        await book.SendAsync(new Play("c1", "ann", "bob"));
        var seen = new List<long>();
        await foreach (var next in book.Book.Streams.SubscribeAsync("mails", s_players).Take(3))
        {
            seen.Add(next.Recorded.Version.Value);
            if (seen.Count == 1)
                next.Park("later");
            if (seen.Count == 2)
                await book.Book.Streams.ReplayAsync(Assert.Single(await book.Book.Streams.ParkedAsync("mails")));
        }
        Assert.Equal([1, 2, 1], seen);
    });

    private static string Text(BookEvent e) => $"{e.Recorded.Stream} {e.Recorded.Version} {e.Recorded.Type["tennis.".Length..]}";

    [EventType("tennis.played")]
    public sealed record Played([Tag] string Court, [Tag("player")] string Winner, [Tag("player")] string Loser);

    [EventType("tennis.paid")]
    public sealed record PrizePaid([Tag] string Player);

    public sealed record Court
    {
        public static Court Create(Played e) => new();
    }

    public sealed record Player(int Events)
    {
        public static Player Create(Played e) => new(1);

        public Player Apply(Played e) => new(Events + 1);

        public Player Apply(PrizePaid e) => new(Events + 1);
    }

    public sealed record Play(string Court, string Winner, string Loser);

    public static class Matches
    {
        public static Decision Handle(Play c, Court? court, [KeyedBy(nameof(Play.Winner))] Player? winner) =>
            Decision.Emit(new Played(c.Court, c.Winner, c.Loser)).And(new PrizePaid(c.Winner));
    }
}
