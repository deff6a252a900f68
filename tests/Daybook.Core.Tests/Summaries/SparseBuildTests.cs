using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Summaries;

/// <summary>An ordered build that declares a rare type, in a book whose other commands are transactions across partitions.</summary>
public sealed class SparseBuildTests(ITestOutputHelper output)
{
    private static readonly SummaryLimits s_sizes = new() { RangeBytes = 4_096, LeastRecords = 1, FillAfter = TimeSpan.Zero };

    private readonly SummaryBed _bed = new();
    private readonly List<int> _flagged = [];

    [Fact]
    public async Task Build_skips_the_transactions_and_then_follows_new_ones()
    {
        await FillAsync(inParticipant: false);
        _bed.Ledgers.TakeRead();
        await (await Builder().OpenAsync()).DisposeAsync();
        var opening = _bed.Ledgers.TakeRead();

        await using var book = await BuildAsync<Flags>();

        var share = (double)(_bed.Ledgers.TakeRead() - opening) / await _bed.JournalBytesAsync();
        output.WriteLine($"{share:P2} of the journals");
        Assert.InRange(share, 0, 0.1);
        await FlagAsync(book, inParticipant: true);
        await ExpectAllAsync(book);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Build_has_every_event_in_order_after_an_interruption(bool inParticipant)
    {
        await FillAsync(inParticipant);

        await using var book = await BuildAsync<InterruptedFlags>();

        Assert.All(book.Projections.Status,
            status => Assert.Equal((ProjectionOrder.ByCommand, false), (status.Order, status.IsIncomplete)));
    }

    private DaybookBuilder Builder() => _bed.Builder(s_sizes, partitions: 4).AddHandlers(typeof(Posts));

    private async Task FillAsync(bool inParticipant)
    {
        await using var book = await Builder().OpenAsync();
        for (var burst = 0; burst < 2; burst++)
        {
            await WaveAsync(book, 4_000);
            await Task.WhenAll(WaveAsync(book, 100), FlagAsync(book, inParticipant));
        }
        await book.Node.PrepareToStopAsync(default);
    }

    private static async Task WaveAsync(Book book, int count)
    {
        foreach (var some in Enumerable.Range(0, count).Chunk(50))
            await Task.WhenAll(some.Select(i => book.SendAsync(new Signal(i % 100, (i % 97) + 100), Books.NewId()).AsTask()));
    }

    private async Task FlagAsync(Book book, bool inParticipant)
    {
        for (var i = 0; i < 6; i++)
        {
            _flagged.Add(_flagged.Count + 1);
            object command = inParticipant ? new Signal(i, i + 100, _flagged.Count) : new Flag(i, _flagged.Count);
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, Books.NewId()));
        }
    }

    private async Task<Book> BuildAsync<TFlags>() where TFlags : Flags
    {
        var book = await Builder().UseProjectionSink(_ => new(new MemoryProjections())).AddProjection<TFlags, FlagList>()
            .ConfigureProjections(options => options with { BatchRecords = 4, CatchUpRecords = 4 }).OpenAsync();
        await ExpectAllAsync(book);
        return book;
    }

    private async Task ExpectAllAsync(Book book)
    {
        await Wait.UntilAsync(
            () => book.Projections.Status.Count(status => status is { State: ProjectionState.Running, Lag: 0 }) == 4, "it was built");
        Assert.Equal(_flagged, (await book.ReadModel<FlagList>().GetAsync("all"))!.Numbers);
    }

    [EventType("sparse.waved")]
    public sealed record Waved;

    [EventType("sparse.flagged")]
    public sealed record Flagged(int Number);

    public sealed record Post
    {
        public static Post Create(Waved _) => new();

        public static Post Create(Flagged _) => new();

        public Post Apply(Waved _) => this;

        public Post Apply(Flagged _) => this;
    }

    public sealed record Signal(int From, int To, int Number = 0);

    public sealed record Flag(int Post, int Number);

    public static class Posts
    {
        public static Decision Handle(Flag command, Post? post) => Decision.Emit(new Flagged(command.Number));

        public static Decision Handle(Signal command, Post? from, Post? to) =>
            Decision.On(command.From).Emit(new Waved())
                .On(command.To).Emit(command.Number == 0 ? new Waved() : new Flagged(command.Number));
    }

    public sealed record FlagList(int[] Numbers);

    [Projection("flags", Types = ["sparse.flagged"])]
    public class Flags : IDocumentProjection<FlagList>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public virtual FlagList? Apply(string key, FlagList? document, ProjectedEvent projected) =>
            new([.. document?.Numbers ?? [], ((Flagged)projected.Body).Number]);
    }

    /// <summary>Fails once near the end, where too little is left for another survey.</summary>
    [Projection("flags", Types = ["sparse.flagged"])]
    public sealed class InterruptedFlags : Flags
    {
        private int _failures;

        public override FlagList? Apply(string key, FlagList? document, ProjectedEvent projected) =>
            projected.Body is Flagged { Number: 12 } && _failures++ == 0
                ? throw new DaybookException(ErrorCode.Unavailable, "The database is down.")
                : base.Apply(key, document, projected);
    }
}
