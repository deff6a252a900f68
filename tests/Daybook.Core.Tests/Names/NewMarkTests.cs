using static Daybook.Core.Tests.Names.Releases;

namespace Daybook.Core.Tests.Names;

/// <summary>A release adds or moves a tag or a data subject of an event that the book has stored.</summary>
public sealed class NewMarkTests
{
    private readonly Releases _book = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_tag_on_stored_events_is_refused_and_a_rollback_is_not(bool isOfEarlierDaybook)
    {
        await RunAsync(Of<Lent>(), new Lend<Lent>("a", new("a", "ann", "bob")));
        if (isOfEarlierDaybook)
            await _book.ForgetNamesAsync();

        await _book.RefuseThenAcceptAsync(Of<LentTo>, "has the new tag 'reader'", "version 1 of 'copy/a'");

        await RunAsync(Of<Lent>());
        await RunAsync(Of<LentTo>());
    }

    [Fact]
    public async Task Tag_that_is_rolled_forward_again_is_refused_for_the_events_in_between()
    {
        await RunAsync(Of<Lent>());
        await RunAsync(Of<LentTo>(), [.. Enumerable.Range(0, 700).Select(i => new Lend<LentTo>($"a{i}", new($"a{i}", $"r{i}", "bob")))]);
        await RunAsync(Of<Lent>(), new Lend<Lent>("b", new("b", "ann", "bob")));
        await RunAsync(Of<Lent>());

        await _book.RefuseThenAcceptAsync(Of<LentTo>, "has the restored tag 'reader'", "version 1 of 'copy/b'");
    }

    [Fact]
    public async Task Rollback_to_a_removed_tag_starts_and_fails_the_commands_that_need_it()
    {
        await RunAsync(Of<LentTo>());
        await RunAsync(Of<Lent>(), new Lend<Lent>("a", new("a", "ann", "bob")));
        await RunAsync(Of<LentTo>());

        var command = new Lend<LentTo>("b", new("b", "ann", "bob"));
        var error = await Assert.ThrowsAsync<DaybookException>(() => RunAsync(Of<LentTo>(), command));

        Assert.Contains("Commands of 'reader' fail", error.Message, StringComparison.Ordinal);
        await RunAsync(Accepting(Of<LentTo>(), error.Message), command);
    }

    [Fact]
    public async Task New_tag_is_refused_while_a_release_without_it_is_running()
    {
        await using var old = await Of<Lent>().OpenAsync();
        await _book.RefuseAsync(Of<LentTo>(), "events that the running release may store");
    }

    [Fact]
    public async Task New_tag_is_admitted_if_no_stored_event_lacks_it()
    {
        await RunAsync(Of<Lent>());
        await RunAsync(Of<LentTo>(), new Lend<LentTo>("a", new("a", "ann", "bob")));
        await _book.ForgetNamesAsync();
        await RunAsync(Of<LentTo>());
        await RunAsync(Of<LentOnAdvice>());
    }

    [Fact]
    public async Task Second_tag_of_the_same_category_is_refused()
    {
        await RunAsync(Of<LentTo>(), new Lend<LentTo>("a", new("a", "ann", "bob")));
        await _book.RefuseThenAcceptAsync(Of<LentToBoth>, "has the new tag 'reader'");
    }

    [Fact]
    public async Task Upcast_to_a_type_with_another_tag_is_refused()
    {
        await RunAsync(Of<Lent>(), new Lend<Lent>("a", new("a", "ann", "bob")));
        await _book.RefuseThenAcceptAsync(
            () => Of<Borrowed>().AddUpcast<Lent, Borrowed>(old => new(old.Copy, old.Reader)), "has the new tag 'reader'");
    }

    [Fact]
    public async Task New_tag_is_refused_if_events_were_deleted_unless_its_member_is_new()
    {
        await RunAsync(Of<Lent>(), new Lend<Lent>("a", new("a", "ann", "bob")));
        await TruncateAsync(Of<Lent>());

        await _book.RefuseAsync(Of<LentTo>(), "events that earlier releases may have stored");
        await RunAsync(Of<LentOnAdviceOnly>());
    }

    [Fact]
    public async Task New_tag_on_an_event_with_personal_data_is_refused()
    {
        await RunAsync(Of<Noted>(), new Lend<Noted>("a", new("a", "ann", "Ann")));
        await _book.RefuseThenAcceptAsync(Of<NotedAndTagged>, "has the new tag 'reader'");
    }

    [Fact]
    public async Task Added_or_removed_data_subject_is_refused()
    {
        await RunAsync(Of<Unnamed>(), new Lend<Unnamed>("a", new("ann", "Ann")));
        await _book.RefuseThenAcceptAsync(Of<Named>, "another data subject", "version 1 of 'copy/a'");

        var other = new Releases();
        await RunAsync(Of<Named>(other), new Lend<Named>("a", new("ann", "Ann")));
        await other.RefuseThenAcceptAsync(() => Of<Unnamed>(other), "another data subject");
    }

    [Fact]
    public async Task Member_that_moves_to_the_other_subject_is_refused()
    {
        await RunAsync(Of<Passed>(), new Lend<Passed>("a", new("ann", "bob", "Ann", "Bob")));
        await _book.RefuseThenAcceptAsync(Of<PassedSwapped>, "another data subject");
    }

    [Fact]
    public async Task Subjects_that_match_the_stored_events_are_admitted()
    {
        await RunAsync(Of<Unnamed>());
        await RunAsync(Of<Named>(), new Lend<Named>("a", new("ann", "Ann")));
        await RunAsync(Of<NamedWithPhone>());
        await _book.ForgetNamesAsync();
        await RunAsync(Of<NamedWithPhone>());
    }

    private static DaybookBuilder Of<TEvent>(Releases book)
        where TEvent : notnull => book.Builder().AddHandlers(typeof(Lending<TEvent>)).AddAggregate<Reader<TEvent>>();

    private DaybookBuilder Of<TEvent>()
        where TEvent : notnull => Of<TEvent>(_book);

    [EventType("names.lent")]
    internal sealed record Lent([Tag] string Copy, string Reader, string Guarantor);

    [EventType("names.lent")]
    internal sealed record LentTo([Tag] string Copy, [Tag] string Reader, string Guarantor);

    [EventType("names.lent")]
    internal sealed record LentToBoth([Tag] string Copy, [Tag] string Reader, [Tag("reader")] string Guarantor);

    [EventType("names.lent")]
    internal sealed record LentOnAdvice([Tag] string Copy, [Tag] string Reader, string Guarantor, [Tag("reader")] string? Adviser = null);

    [EventType("names.lent")]
    internal sealed record LentOnAdviceOnly([Tag] string Copy, string Reader, string Guarantor, [Tag("reader")] string? Adviser = null);

    [EventType("names.borrowed")]
    internal sealed record Borrowed([Tag] string Copy, [Tag] string Reader);

    [EventType("names.noted")]
    internal sealed record Noted([Tag] string Copy, [DataSubject("person")] string Reader, [PersonalData] string? Name);

    [EventType("names.noted")]
    internal sealed record NotedAndTagged([Tag] string Copy, [Tag, DataSubject("person")] string Reader, [PersonalData] string? Name);

    [EventType("names.named")]
    internal sealed record Unnamed(string Person, [PersonalData] string? Name);

    [EventType("names.named")]
    internal sealed record Named([DataSubject] string Person, [PersonalData] string? Name);

    [EventType("names.named")]
    internal sealed record NamedWithPhone([DataSubject] string Person, [PersonalData] string? Name, [PersonalData] string? Phone = null);

    [EventType("names.passed")]
    internal sealed record Passed(
        [DataSubject("person")] string From, [DataSubject("person")] string To,
        [PersonalData(Subject = "From")] string? First, [PersonalData(Subject = "To")] string? Second);

    [EventType("names.passed")]
    internal sealed record PassedSwapped(
        [DataSubject("person")] string From, [DataSubject("person")] string To,
        [PersonalData(Subject = "To")] string? First, [PersonalData(Subject = "From")] string? Second);

    internal sealed record Lend<TEvent>(string Copy, TEvent Event);

    [Aggregate("copy")]
    internal sealed record Copy<TEvent>
    {
        public static Copy<TEvent> Create(TEvent e) => new();
    }

    [Aggregate("reader")]
    internal sealed record Reader<TEvent>
    {
        public static Reader<TEvent> Create(TEvent e) => new();
    }

    internal static class Lending<TEvent>
        where TEvent : notnull
    {
        public static Decision Handle(Lend<TEvent> c, Copy<TEvent>? copy) => Decision.Emit(c.Event);
    }
}
