using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Tests.Reactions;

/// <summary>The sink counts records that the journal has lost, and is down until the journal has grown past them.</summary>
public sealed class LostEndTests
{
    private static readonly JournalOffset s_end = new(1), s_ahead = new(3);

    [Theory, InlineData(true), InlineData(false)]
    public void Reaction_parks_and_the_book_does_not_adopt_its_checkpoint(bool hasRecord) => ProgressBook.Run(async book =>
    {
        var epoch = await RunOnceAsync(book, reacts: true);
        await book.Sink!.Checkpoints(ProgressBook.Reaction).AdvanceAsync(default, epoch, s_end, s_ahead);
        if (!hasRecord)
            await book.Records.DeleteAsync(ProgressBook.Key, (await book.Records.ReadAsync(ProgressBook.Key))!.Version);

        await GrowWithoutSinkAsync(book, reacts: true);

        AssertParked(book);
        Assert.Equal([1], book.Charged);
        Assert.Equal(s_end, ProgressState.Parse((await book.Records.ReadAsync(ProgressBook.Key))!).Next);
    });

    [Fact]
    public void Read_model_parks() => ProgressBook.Run(async book =>
    {
        book.Adding = builder => builder.AddProjection<Totals, Total>();
        var epoch = await RunOnceAsync(book, reacts: false);
        await book.Sink!.Writer(new Totals()).ApplyAsync(new ProjectionBatch(default, epoch, s_end, s_ahead, []));

        await GrowWithoutSinkAsync(book, reacts: false);

        AssertParked(book);
    });

    [Fact]
    public void Checkpoint_at_the_takeover_continues() => ProgressBook.Run(async book =>
    {
        await RunOnceAsync(book, reacts: true);
        await GrowWithoutSinkAsync(book, reacts: true);
        Assert.Equal([1, 2, 3, 4], book.Charged);
    });

    /// <returns>The epoch that has claimed the sink.</returns>
    private static async Task<Epoch> RunOnceAsync(ProgressBook book, bool reacts)
    {
        await book.OpenAsync(reacts);
        await book.OrderAsync(1);
        var epoch = book.Status.Epoch;
        await book.CloseAsync();
        return epoch;
    }

    private static async Task GrowWithoutSinkAsync(ProgressBook book, bool reacts)
    {
        (var sink, book.Sink) = (book.Sink, null);
        await book.OpenAsync(reacts);
        await book.OrderAsync(2, 3, 4);
        book.Sink = sink;
        await book.WaitAsync(60);
    }

    private static void AssertParked(ProgressBook book)
    {
        Assert.Equal(ProjectionState.Parked, book.Status.State);
        Assert.Contains("lies beyond the head 1 of", book.Status.Error, StringComparison.Ordinal);
    }

    public sealed record Total(int Events);

    [Projection("totals", Version = 1)]
    public sealed class Totals : IDocumentProjection<Total>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Total Apply(string key, Total? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }
}
