using System.Text;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Features;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Testing.Releases;

namespace Daybook.Core.Tests.Shapes;

/// <summary>A later release reads the timers, results and snapshots of an earlier one.</summary>
public sealed class StoredValueTests
{
    private static readonly Terms s_terms = new(25, Verdict.Declined);
    private readonly ReleasedBook _book = new(book => book.Configure(o => o.Partitions = 1));

    [Fact]
    public async Task Timer_follows_its_command_to_another_namespace()
    {
        var timer = await PlanAsync(typeof(First));
        Assert.Empty(await StoredEvents.FoldAsync(book => Timers(book, typeof(Moved))));
        await using var book = await Timers(new(), typeof(Moved)).OpenAsync();
        await book.SendAsync(timer.Command, timer.Body, Books.NewId());
        Assert.Equal($"{new Grown(25, Appended.Declined)}", (await book.ReadAsync<Diary>("d")).State!.Text);
    }

    [Theory]
    [InlineData(typeof(Respelled), "stored values have \"fee\"")]
    [InlineData(typeof(Reordered), "would be read as Inserted.Approved")]
    public async Task Timer_whose_command_has_changed_is_found_before_the_release_and_never_sent(Type release, string finding)
    {
        var timer = await PlanAsync(typeof(First));
        var failure = Assert.Single(await StoredEvents.FoldAsync(book => Timers(book, release)));
        Assert.Contains("The pending timer 'fee'", failure.Error, StringComparison.Ordinal);
        await using var book = await Timers(new(), release).OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => book.SendAsync(timer.Command, timer.Body, Books.NewId()).AsTask());
        Assert.Contains(finding, refused.Message, StringComparison.Ordinal);

        await book.Send(new Plan("d", release == typeof(Respelled)
            ? new Respelled.Charge("d", new(1, default)) : new Reordered.Charge("d", new(1, default))));
        await book.DisposeAsync();
        Assert.Empty(await StoredEvents.FoldAsync(book => Timers(book, release)));
    }

    [Fact]
    public async Task Timer_of_a_removed_command_does_not_go_to_its_namesake()
    {
        var timer = await PlanAsync(typeof(First), typeof(Moved));
        await using var book = await Timers(new(), typeof(Moved)).OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => book.SendAsync(timer.Command, timer.Body, Books.NewId()).AsTask());
        Assert.Equal(ErrorCode.UnknownType, refused.Code);
    }

    [Fact]
    public async Task Command_without_a_recorded_shape_is_checked_by_its_members()
    {
        await using var book = await Timers(new(), typeof(Respelled)).OpenAsync();
        ValueTask<Outcome> SendAsync(string terms) =>
            book.SendAsync("Charge", Encoding.UTF8.GetBytes($$"""{"diary":"d","terms":{{terms}}}"""), Books.NewId());
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await SendAsync("""{"fee":25,"verdict":1}"""));
        Assert.Contains("'Terms.Amount' is read from", refused.Message, StringComparison.Ordinal);
        Assert.IsType<Outcome.Accepted>(await SendAsync("""{"Amount":25,"verdict":1,"note":"of a later release"}"""));
    }

    [Fact]
    public async Task Changed_result_keeps_the_book_from_opening()
    {
        await using (var book = await Place(new()).AddHandlers(typeof(Receipts)).OpenAsync())
            await book.Send(new Note("d"));
        var renaming = new DefaultJsonTypeInfoResolver
        {
            Modifiers = { type => type.Properties.Where(p => p.Name == "fee").ToList().ForEach(p => p.Name = "price") },
        };
        var next = Place(new()).AddHandlers(typeof(Receipts)).UseSerializer(new JsonEventSerializer(renaming));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await next.OpenAsync());
        Assert.StartsWith($"The result '{typeof(Terms)}'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshot_of_truncated_events_survives_compatible_changes_only()
    {
        await using (var book = await _book.Builder().AddHandlers(typeof(Judge)).OpenAsync())
        {
            await book.Send(new Note("d"));
            await ReleasedBook.TruncateAsync(book);
        }
        var newFold = await Assert.ThrowsAsync<DaybookException>(async () => await _book.Builder().AddAggregate<GrownTrial>().OpenAsync());
        await using (var book = await _book.Builder().AddAggregate<GrownTrial>().Accepting(newFold).OpenAsync())
            Assert.Equal(new GrownTrial(Appended.Declined), (await book.ReadAsync<GrownTrial>("d")).State);
        var shifted = _book.Builder().AddAggregate<ShiftedTrial>();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await shifted.OpenAsync());
        Assert.Contains("would be read as Inserted.Approved", refused.Message, StringComparison.Ordinal);
    }

    private DaybookBuilder Place(DaybookBuilder book) =>
        book.UseLedgers(_ => new(_book.Ledgers)).UseCoordinator(_ => new(_book.Records)).Configure(o => o.Partitions = 1);

    private DaybookBuilder Timers(DaybookBuilder book, params Type[] handlers) =>
        handlers.Aggregate(Place(book).AddTimers().AddHandlers(typeof(PlanHandlers)), (builder, each) => builder.AddHandlers(each));

    private async Task<CommandScheduled> PlanAsync(params Type[] handlers)
    {
        await using var book = await Timers(new(), handlers).OpenAsync();
        await book.Send(new Plan("d", new First.Charge("d", s_terms)));
        var last = await book.StoredEventsAsync().LastAsync();
        return (CommandScheduled)book.Model.Codec.Read(last);
    }

    [Aggregate("trial")]
    public sealed record Trial(Verdict Verdict)
    {
        public static Trial Create(Noted e) => new(Verdict.Declined);
    }

    [Aggregate("trial")]
    public sealed record GrownTrial(Appended Verdict, string? Note = null)
    {
        public static GrownTrial Create(Noted e) => new(Appended.Declined);
    }

    [Aggregate("trial")]
    public sealed record ShiftedTrial(Inserted Verdict)
    {
        public static ShiftedTrial Create(Noted e) => new(Inserted.Declined);
    }

    private static class Judge
    {
        public static Decision Handle(Note c, Trial? diary) => Decision.Emit(new Noted("judged"));
    }

    private static class Receipts
    {
        public static Decision<Terms> Handle(Note c, Diary? diary) => Decision.Emit(new Noted("paid")).Return(s_terms);
    }
}
