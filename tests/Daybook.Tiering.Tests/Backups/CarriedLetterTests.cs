using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Every copy of a book has the dead letters of its events.</summary>
[Slow]
public sealed class CarriedLetterTests : IDisposable
{
    private const string Reaction = "weigh";

    private readonly JarBooks _books = new();
    private readonly SkippingTime _time = new();

    [Fact]
    public async Task Restored_cloned_promoted_and_repartitioned_books_replay_the_letters()
    {
        await using (var book = await OpenAsync(_books.Book()))
        {
            foreach (var jar in new[] { "a", "b", "c", "done" })
                await FillAsync(book, jar);
            await ReplayAsync(book, "done");
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(_books.Book("promoted"));
        }
        await _books.Book("restored").RestoreAsync(_books.Under, new() { SideEffectsOff = false });
        await _books.Book("clone").RestoreAsync(_books.Under, new() { SharesLedgers = true, SideEffectsOff = false });
        await using (var restored = await OpenAsync(_books.Book("restored")))
            await restored.RepartitionAsync(Narrower("narrower"), 3);
        var later = Under.Folder(_books.Folder["later"]);
        await using (var narrower = await OpenAsync(Narrower("narrower")))
            await narrower.BackUpAsync(later);
        await Narrower("again").RestoreAsync(later, new() { SideEffectsOff = false });

        await ExpectAsync(_books.Book("promoted"));
        await ExpectAsync(_books.Book("clone").WithTiers(t => t.Offload(_books.Under)));
        await ExpectAsync(Narrower("narrower"));
        await ExpectAsync(Narrower("again"));

        DaybookBuilder Narrower(string name) =>
            _books.Book(name).Configure(o => o.Partitions = 3).UsePlacement(PlacementRule.ByKeyPrefix(':'), allowUnmatched: true);
    }

    [Fact, Soak]
    public async Task Earlier_state_lacks_the_letters_of_later_events_and_has_those_that_were_replayed_later()
    {
        (DateTimeOffset Time, BookPosition Position) cut;
        await using (var book = await OpenAsync(_books.Book()))
        {
            await FillAsync(book, "early");
            await ReplayAsync(book, "early");
            await FillAsync(book, "late");
            cut = (_time.GetUtcNow(), await book.Streams.HeadAsync());
            _time.Skip(TimeSpan.FromSeconds(1));
            await ReplayAsync(book, "late");
            await FillAsync(book, "cut off");
            await book.BackUpAsync(_books.Under);
        }
        await _books.Book("time").RestoreAsync(_books.Under, new() { Time = cut.Time, SideEffectsOff = false });
        await _books.Book("position").RestoreAsync(_books.Under, new() { Position = cut.Position, SideEffectsOff = false });

        foreach (var name in new[] { "time", "position" })
        {
            await using var restored = await OpenAsync(_books.Book(name));
            Assert.Equal(["jar/late"], await StreamsAsync(restored));
            await ReplayAsync(restored, "late");
            Assert.Equal(2, await WeighedAsync(restored));
        }
    }

    [Fact, Soak]
    public async Task Letter_is_replayed_after_its_event_was_truncated()
    {
        await using var book = await OpenAsync(_books.Forgetful());
        await FillAsync(book, "a");
        for (var i = 0; i < 500; i++)
            await JarBooks.FillAsync(book, 1);
        await JarBooks.TruncateAsync(book);

        await ReplayAsync(book, "a");

        Assert.Equal(1, await WeighedAsync(book));
    }

    public void Dispose() => _books.Dispose();

    private static async Task FillAsync(Book book, string jar)
    {
        var filled = (Outcome.Accepted)await book.SendAsync(new Fill(jar, 13), new CommandId(Guid.NewGuid()));
        await book.Projections.WaitForAsync($"reaction:{Reaction}", filled.Position);
    }

    private static async Task ReplayAsync(Book book, string jar) =>
        Assert.Null((await book.DeadLetters.ReplayAsync(Reaction, StreamId.For("jar", jar), new StreamVersion(1))).Error);

    private static async Task<string[]> StreamsAsync(Book book) =>
        [.. (await book.DeadLetters.ListAsync()).Select(each => each.Stream.Value)];

    private static async Task<int> WeighedAsync(Book book) => (await book.ReadAsync<Jar>("weighed")).State!.Amount;

    private ValueTask<Book> OpenAsync(DaybookBuilder builder) => builder.AddReaction<Weigh>().OpenAsync(time: _time);

    private async Task ExpectAsync(DaybookBuilder builder)
    {
        await using var book = await OpenAsync(builder);
        var map = book.Client.Partitions.Map;
        Assert.Equal(["jar/a", "jar/b", "jar/c"], await StreamsAsync(book));
        await Wait.UntilAsync(
            () => book.Projections.Status.Any(status => status.DeadLetters > 0 && status.Partition == map.Of(StreamId.For("jar", "a"))),
            "the letters are counted");
        foreach (var jar in new[] { "a", "b", "c" })
            await ReplayAsync(book, jar);
        Assert.Equal(4, await WeighedAsync(book));
    }

    /// <summary>Fails the first attempt at 13, and then adds 1 to the jar <c>weighed</c>.</summary>
    [Reaction(Reaction)]
    private sealed class Weigh : IReaction
    {
        public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled { By: 13 };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            if (context.Attempt == 1)
                throw new InvalidOperationException("The scale is broken.");
            await context.SendAsync(new Fill("weighed", 1), cancellationToken: cancellationToken);
        }
    }
}
