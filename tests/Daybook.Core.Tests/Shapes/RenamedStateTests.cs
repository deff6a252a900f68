using System.Text.RegularExpressions;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Testing.Releases;

namespace Daybook.Core.Tests.Shapes;

/// <summary>A release renames the class of a state, from which the names of its streams follow.</summary>
public sealed partial class RenamedStateTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task Renamed_state_keeps_the_book_from_opening_until_its_category_is_kept()
    {
        await WriteAsync(Place(new()));
        var failure = Assert.Single(await StoredEvents.FoldAsync(book => Place(book).AddAggregate<Logbook>()));
        Assert.Contains("[Aggregate(\"diary\")]", failure.Error, StringComparison.Ordinal);
        Assert.Equal((failure.Error, failure.Error), (await RefusalAsync(), await RefusalAsync()));
        await using var book = await Place(new()).AddAggregate<KeptLogbook>().OpenAsync();
        Assert.Equal(new KeptLogbook("a"), (await book.ReadAsync<KeptLogbook>("d")).State);
    }

    [Fact]
    public async Task New_aggregate_with_the_events_of_a_removed_one_can_be_accepted()
    {
        await WriteAsync(Place(new()));
        var id = Acceptance().Match(await RefusalAsync()).Groups[1].Value;
        await using var book = await Place(new()).AddAggregate<Logbook>().AcceptShape("logbook", id).OpenAsync();
        Assert.Null((await book.ReadAsync<Logbook>("d")).State);
    }

    [Fact]
    public async Task Program_with_some_of_the_aggregates_or_an_unrelated_one_opens()
    {
        await WriteAsync(Place(new()).AddAggregate<Logbook>());
        await using var book = await Place(new()).AddAggregate<Logbook>().AddAggregate<Loan<int>>().OpenAsync();
        Assert.Null((await book.ReadAsync<Logbook>("d")).State);
    }

    [Fact]
    public async Task Method_for_any_event_neither_hides_a_renaming_nor_suggests_one()
    {
        await WriteAsync(Place(new()));

        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await Place(new()).AddAggregate<OpenLogbook>().OpenAsync());

        Assert.Contains("[Aggregate(\"diary\")]", refusal.Message, StringComparison.Ordinal);
        await using var book = await Place(new()).AddAggregate<Anything>().OpenAsync();
        Assert.Null((await book.ReadAsync<Anything>("d")).State);
    }

    [Fact]
    public async Task Renamed_state_is_refused_although_another_has_taken_its_category()
    {
        await WriteAsync(Place(new()));

        var refusal = await Assert.ThrowsAsync<DaybookException>(
            async () => await Place(new()).AddAggregate<Logbook>().AddAggregate<OtherDiary>().OpenAsync());

        Assert.Contains($"[Aggregate(\"diary\")], and give '{typeof(OtherDiary)}' another", refusal.Message, StringComparison.Ordinal);
        await using var book = await Place(new()).AddAggregate<Logbook>().AddAggregate<Diary>().OpenAsync();
        Assert.Null((await book.ReadAsync<Logbook>("d")).State);
    }

    [Fact]
    public async Task Category_that_loses_its_last_segment_is_refused()
    {
        await using (var book = await Place(new()).AddHandlers(typeof(NestedWriter)).OpenAsync())
            await book.Send(new Note("d"));

        Assert.Contains("[Aggregate(\"logbook/diary\")]", await RefusalAsync(), StringComparison.Ordinal);
    }

    private static async Task WriteAsync(DaybookBuilder builder)
    {
        await using var book = await builder.AddHandlers(typeof(Writer)).OpenAsync();
        await book.Send(new Note("d"));
    }

    [GeneratedRegex("AcceptShape\\(\"logbook\", \"(\\w+)\"\\)")]
    private static partial Regex Acceptance();

    private async Task<string> RefusalAsync() =>
        (await Assert.ThrowsAsync<DaybookException>(async () => await Place(new()).AddAggregate<Logbook>().OpenAsync())).Message;

    private DaybookBuilder Place(DaybookBuilder book) =>
        book.UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = 2);

    internal sealed record Logbook(string Text)
    {
        public static Logbook Create(Noted e) => new(e.Text);
    }

    internal sealed record OpenLogbook(string Text)
    {
        public static OpenLogbook Create(Noted e) => new(e.Text);

        public OpenLogbook Apply(object _) => this;
    }

    internal sealed record Anything
    {
        public static Anything Create(object _) => new();
    }

    [Aggregate("diary")]
    internal sealed record KeptLogbook(string Text)
    {
        public static KeptLogbook Create(Noted e) => new(e.Text);
    }

    [Aggregate("diary")]
    internal sealed record OtherDiary
    {
        public static OtherDiary Create(Bought _) => new();
    }

    [EventType("diary.bought")]
    internal sealed record Bought;

    [Aggregate("logbook/diary")]
    internal sealed record NestedDiary(string Text)
    {
        public static NestedDiary Create(Noted e) => new(e.Text);
    }

    private static class NestedWriter
    {
        public static Decision Handle(Note c, NestedDiary? diary) => Decision.Emit(new Noted("a"));
    }

    private static class Writer
    {
        public static Decision Handle(Note c, Diary? diary) => Decision.Emit(new Noted("a"));
    }
}
