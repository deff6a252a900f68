using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>The sink counts records that the journal has lost, and is down until the journal has grown past them.</summary>
public sealed class LostEndTests
{
    private static readonly JournalOffset s_end = new(1), s_ahead = new(3);

    [Theory, InlineData(true, 1), InlineData(false, 1), InlineData(true, 3), InlineData(false, 3)]
    public void Reaction_parks_and_the_book_does_not_adopt_its_checkpoint(bool hasRecord, int owners) => ProgressBook.Run(async book =>
    {
        var epoch = await RunOnceAsync(book, reacts: true);
        await book.Sink!.Checkpoints(ProgressBook.Reaction).AdvanceAsync(default, epoch, s_end, s_ahead);
        if (!hasRecord)
            await book.Records.DeleteAsync(ProgressBook.Key, (await book.Records.ReadAsync(ProgressBook.Key))!.Version);

        await GrowWithoutSinkAsync(book, reacts: true, owners);

        AssertParked(book);
        Assert.Equal([1], book.Charged);
        Assert.Equal(s_end, ProgressState.Parse((await book.Records.ReadAsync(ProgressBook.Key))!).Next);
    });

    [Theory, InlineData(1), InlineData(2)]
    public void Read_model_parks(int owners) => ProgressBook.Run(async book =>
    {
        book.Adding = builder => builder.AddProjection<Totals, Total>();
        var epoch = await RunOnceAsync(book, reacts: false);
        await book.Sink!.Writer(new Totals()).ApplyAsync(new ProjectionBatch(default, epoch, s_end, s_ahead, []));

        await GrowWithoutSinkAsync(book, reacts: false, owners);

        AssertParked(book);
        await Assert.ThrowsAsync<DaybookException>(
            () => book.Book.Projections.WaitForAsync("totals", new Position(default, s_end)).AsTask());
    });

    [Fact]
    public void Outlet_parks_under_a_later_owner() => ProgressBook.Run(async book =>
    {
        book.Adding = builder => Outlet.Add(builder, "void", typeof(VoidOutlet), ReactionStart.Now, (_, _, _, _) => new VoidOutlet());
        var epoch = await RunOnceAsync(book, reacts: false);
        await book.Sink!.Checkpoints("reaction:void").AdvanceAsync(default, epoch, s_end, s_ahead);

        await GrowWithoutSinkAsync(book, reacts: false, owners: 2);

        AssertParked(book);
    });

    [Fact]
    public void Timers_park_under_a_later_owner() => ProgressBook.Run(async book =>
    {
        book.Adding = builder => builder.AddTimers();
        var epoch = await RunOnceAsync(book, reacts: false);
        await book.Sink!.Writer(new TimerTable()).ApplyAsync(new ProjectionBatch(default, epoch, default, s_ahead, []));

        await GrowWithoutSinkAsync(book, reacts: false, owners: 2);

        AssertParked(book, TimerTable.Name, head: 2); // the mark of a book with timers is a record too
    });

    [Fact]
    public void Read_model_that_is_removed_is_built_again_and_trusted_afterwards() => ProgressBook.Run(async book =>
    {
        book.Adding = builder => builder.AddProjection<Totals, Total>();
        var epoch = await RunOnceAsync(book, reacts: false);
        await book.Sink!.Writer(new Totals()).ApplyAsync(new ProjectionBatch(default, epoch, s_end, s_ahead, []));
        await GrowWithoutSinkAsync(book, reacts: false);
        await book.OpenAsync(reacts: false);
        AssertParked(book);

        book.Sink = new();
        await book.OpenAsync(reacts: false);
        await book.OpenAsync(reacts: false);

        Assert.Equal((ProjectionState.Running, new JournalOffset(4)), (book.Status.State, book.Status.Checkpoint));
    });

    [Fact]
    public void Reaction_that_was_retired_before_it_reached_its_sink_starts_at_the_head() => ProgressBook.Run(async book =>
    {
        book.Sink = null;
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.CloseAsync();
        await new ProgressRecords(book.Records).RetireAsync(ProgressBook.Reaction, default);

        book.Sink = new();
        await book.OpenAsync();
        await book.OrderAsync(2);

        Assert.Equal([2], book.Charged);
    });

    [Theory, InlineData(true), InlineData(false)]
    public void Manifest_names_a_consumer_until_it_is_checked_or_unregistered(bool stays) => ProgressBook.Run(async book =>
    {
        await RunOnceAsync(book, reacts: true);
        book.Sink = null;
        await book.OpenAsync();
        Assert.Contains("\"unchecked\":{\"reaction:charge\":1}", await ManifestAsync(book), StringComparison.Ordinal);

        book.Sink = new();
        await book.OpenAsync(reacts: stays);

        Assert.DoesNotContain("unchecked", await ManifestAsync(book), StringComparison.Ordinal);
    });

    [Theory, InlineData(1), InlineData(3)]
    public void Checkpoint_at_the_takeover_continues(int owners) => ProgressBook.Run(async book =>
    {
        await RunOnceAsync(book, reacts: true);
        await GrowWithoutSinkAsync(book, reacts: true, owners);
        await book.OpenAsync();
        await book.OrderAsync(5);
        Assert.Equal([1, 2, 3, 4, 5], book.Charged);
    });

    /// <returns>The epoch that has claimed the sink.</returns>
    private static async Task<Epoch> RunOnceAsync(ProgressBook book, bool reacts)
    {
        await book.OpenAsync(reacts);
        await book.OrderAsync(1);
        var epoch = book.Book.Projections.Status[0].Epoch;
        await book.CloseAsync();
        return epoch;
    }

    /// <summary>Only the last of the owners reaches the sink.</summary>
    private static async Task GrowWithoutSinkAsync(ProgressBook book, bool reacts, int owners = 1)
    {
        (var sink, book.Sink) = (book.Sink, null);
        await book.OpenAsync(reacts);
        await book.OrderAsync(2, 3, 4);
        for (var owner = 1; owner < owners; owner++)
            await book.OpenAsync(reacts);
        book.Sink = sink;
        await book.WaitAsync(60);
    }

    private static async Task<string> ManifestAsync(ProgressBook book) =>
        Encoding.UTF8.GetString((await book.Records.ReadAsync(BookKeys.Manifest(default)))!.Value.Span);

    private static void AssertParked(ProgressBook book, string? name = null, int head = 1)
    {
        var status = book.Book.Projections.Status.Single(each => name is null || each.Projection.Name == name);
        Assert.Equal(ProjectionState.Parked, status.State);
        Assert.Contains($"lies beyond the head {head} of", status.Error, StringComparison.Ordinal);
    }

    public sealed record Total(int Events);

    [Projection("totals", Version = 1)]
    public sealed class Totals : IDocumentProjection<Total>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Total Apply(string key, Total? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }

    /// <summary>Its destination keeps no message, so only the checkpoint shows what was published.</summary>
    private sealed class VoidOutlet() : Outlet(projected => projected.Body)
    {
        protected override ValueTask<(JournalOffset Offset, Guid Id)?> ClaimAsync(IEventFeed feed, CancellationToken cancellationToken) =>
            default;

        protected override ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(
            ProjectionBatch batch, CancellationToken cancellationToken) => default;

        protected override CancellationToken LossIn(PartitionId partition) => default;

        protected override ValueTask ReleaseAsync(PartitionId partition, Epoch epoch) => default;
    }
}
