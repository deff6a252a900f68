using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Remote;
using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;

namespace Daybook.Core.Tests.Shapes;

/// <summary>An older release opens the book of a newer one, and fails only the values that it would misread.</summary>
public sealed class RollbackTests
{
    private static readonly Terms s_terms = new(25, Verdict.Declined);
    private readonly ReleasedBook _book = new(builder => builder.Configure(o => o.Partitions = 1));

    public static TheoryData<object, object, string> Misread => new()
    {
        { s_terms, new Grown(1, Appended.Pending), "terms.verdict = Pending" },
        { s_terms, new Grown(1, Appended.Approved, "waived"), "terms.note" },
        { s_terms, new Removed(Verdict.Approved), "'Terms.Fee' is missing" },
        { new Settable { Fee = 1 }, new Removed(Verdict.Approved), "'Terms.Fee' is missing" },
        { new[] { Verdict.Approved }, new[] { Appended.Approved, Appended.Pending }, "terms[] = Pending" },
        { Rights.Read | Rights.Write, MoreRights.Read | MoreRights.Delete, "terms = Delete" },
        { new Named<Verdict>(Verdict.Approved), new Named<Appended>(Appended.Pending), "\"Pending\"" },
        { new Boxed<int>(1), new Boxed<long>(long.MaxValue), "is stored as long" },
        { new Boxed<int>(1), new Boxed<int?>(null), "is stored as int or null" },
    };

    public static TheoryData<object, object, object> Faithful => new()
    {
        { s_terms, new Grown(1, Appended.Approved), new Terms(1, Verdict.Approved) },
        { new Grown(1, Appended.Pending, "a"), new Noteless(2, Appended.Pending), new Grown(2, Appended.Pending) },
        { Rights.Read, MoreRights.Read | MoreRights.Write, Rights.Read | Rights.Write },
        { new Boxed<int>(1), new Boxed<long>(2), new Boxed<int>(2) },
    };

    [Theory]
    [MemberData(nameof(Misread))]
    public async Task Event_that_uses_a_later_change_fails_and_the_others_do_not<TOld, TNew>(TOld old, TNew later, string cause)
    {
        await AgreeAsync(old, "old");
        await AgreeAsync(later, "new");

        await using var book = await Release<TOld>().OpenAsync();

        ExpectUnreadable(await Record.ExceptionAsync(() => book.Send(new Agree<TOld>("new", old)).AsTask()), cause);
        Assert.Equivalent(old, (await book.ReadAsync<Loan<TOld>>("old")).State!.Terms);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Agree<TOld>("next", old)));
    }

    [Theory]
    [MemberData(nameof(Faithful))]
    public async Task Event_that_does_not_use_a_later_change_is_read<TOld, TNew>(TOld old, TNew later, TOld expected)
    {
        await AgreeAsync(old, "old");
        await AgreeAsync(later, "new");

        Assert.Equal(expected, await ReadAsync<TOld>("new"));
    }

    [Fact]
    public async Task Member_that_was_added_and_removed_before_Daybook_was_upgraded_is_no_rollback()
    {
        await AgreeAsync(s_terms, "old");
        await AgreeAsync(new Grown(1, Appended.Approved, "waived"), "new");
        await _book.ForgetUpgradeAsync();

        Assert.Equal(new Terms(1, Verdict.Approved), await ReadAsync<Terms>("new"));
        Assert.Equal(new Terms(1, Verdict.Approved), await ReadAsync<Terms>("new"));
    }

    [Fact]
    public async Task Newest_release_reads_a_member_that_it_has_removed_without_a_guard()
    {
        await AgreeAsync(new Grown(1, Appended.Pending, "dropped"), "a");
        await using var book = await Release<Noteless>().OpenAsync();

        Assert.Equal(new Noteless(1, Appended.Pending), (await book.ReadAsync<Loan<Noteless>>("a")).State!.Terms);
        Assert.Null(book.Model.Codec.Guards.GuardedEvent("loan.agreed"));
    }

    [Fact]
    public async Task Accepted_rollback_drops_the_addition_and_the_newer_release_still_has_it()
    {
        await AgreeAsync(s_terms, "old");
        await AgreeAsync(new Grown(1, Appended.Approved, "waived"), "new");
        var error = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync<Terms>("new"));

        Assert.Equal(new Terms(1, Verdict.Approved), await ReadAsync<Terms>("new", Release<Terms>().Accepting(error)));
        Assert.Equal("waived", (await ReadAsync<Grown>("new")).Note);
    }

    [Fact]
    public async Task Call_that_admitted_the_old_release_does_not_cover_the_rollback()
    {
        await AgreeAsync(new Renamed(1, Verdict.Approved), "first");
        var refusal = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync<Terms>("first"));
        await ReadAsync<Terms>("first", Release<Terms>().Accepting(refusal));
        await AgreeAsync(new Grown(1, Appended.Pending), "new");

        Assert.Equal(0, (await ReadAsync<Terms>("first", Release<Terms>().Accepting(refusal))).Fee);
        ExpectUnreadable(await Record.ExceptionAsync(() => ReadAsync<Terms>("new", Release<Terms>().Accepting(refusal))), "Pending");
    }

    [Fact]
    public async Task Rollback_after_an_accepted_rename_of_an_enum_member_reads_its_number()
    {
        await AgreeAsync(new Boxed<Verdict>(Verdict.Declined), "a");
        var refusal = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync<Boxed<Reworded>>("a"));
        await ReadAsync<Boxed<Reworded>>("a", Release<Boxed<Reworded>>().Accepting(refusal));

        Assert.Equal(Verdict.Declined, (await ReadAsync<Boxed<Verdict>>("a")).Value);
    }

    [Fact]
    public async Task Hotfix_fails_the_events_that_use_an_addition_of_the_abandoned_release()
    {
        await AgreeAsync(s_terms, "old");
        await AgreeAsync(new Grown(1, Appended.Pending), "new");
        await ReadAsync<Terms>("old");

        Assert.Equal(new Patched(25, Verdict.Declined), await ReadAsync<Patched>("old"));
        ExpectUnreadable(await Record.ExceptionAsync(() => ReadAsync<Patched>("new")), "Pending");
    }

    [Fact]
    public async Task Snapshot_of_deleted_events_that_uses_an_addition_is_not_read()
    {
        await AgreeAsync(s_terms, "old");
        await AgreeAsync(new Grown(1, Appended.Approved), "plain");
        await AgreeAsync(new Grown(1, Appended.Pending), "new");
        await using (var newer = await Release<Grown>().OpenAsync())
            await ReleasedBook.TruncateAsync(newer);

        var error = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync<Terms>("new"));

        Assert.Contains("terms.verdict = Pending", error.Message, StringComparison.Ordinal);
        Assert.Equal(new Terms(1, Verdict.Approved), await ReadAsync<Terms>("plain"));
    }

    [Fact]
    public async Task Projection_and_reaction_park_at_the_event_and_a_reader_fails_it()
    {
        await AgreeAsync(s_terms, "old");
        await AgreeAsync(new Grown(1, Appended.Pending), "new");

        await using var book = await Release<Terms>().AddProjection<Verdicts, Terms>().AddReaction<Letters>().OpenAsync();

        await Wait.UntilAsync(() => book.Projections.Status.Count(each => each.ParkedAt?.Stream.Value == "loan/new") == 2, "both park");
        Assert.All(book.Projections.Status, each => Assert.Contains("Pending", each.Error, StringComparison.Ordinal));
        var events = await book.Streams.ReadAllAsync().ToListAsync();
        Assert.Equal(new Agreed<Terms>(s_terms), events[0].Deserialize());
        ExpectUnreadable(Record.Exception(events[1].Deserialize), "Pending");
    }

    [Fact]
    public async Task Running_process_learns_of_a_release_that_started_after_it()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(LoanHandlers<Terms>), typeof(LoanHandlers<Grown>));
        var loan = TwoProcesses.KeyIn(1, "loan");
        await books[1].Send(new Agree<Grown>(loan, new(1, Appended.Pending)));

        ExpectUnreadable(await Record.ExceptionAsync(async () => await books[0].ReadAsync<Loan<Terms>>(loan)), "Pending");
    }

    [Fact]
    public async Task Reader_of_a_running_process_learns_of_a_release_that_started_after_it()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(LoanHandlers<Terms>), typeof(LoanHandlers<Grown>));
        await books[1].Send(new Agree<Grown>(TwoProcesses.KeyIn(1, "loan"), new(1, Appended.Approved, "waived")));

        var stored = Assert.Single(await books[0].Streams.ReadAllAsync().ToListAsync());

        ExpectUnreadable(Record.Exception(stored.Deserialize), "terms.note");
    }

    [Fact]
    public async Task Flag_that_becomes_an_optional_enum_needs_acceptance_once_an_event_is_stored()
    {
        await (await Release<Rated>().OpenAsync()).DisposeAsync();
        await AgreeAsync(new Flagged(IsBlocked: true), "a");

        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await Release<Rated>().OpenAsync());

        Assert.Contains("'Terms.Verdict' is new and \"isBlocked\" is gone", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(new Rated(), await ReadAsync<Rated>("a", Release<Rated>().Accepting(refusal)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replaced_member_fails_a_pending_timer_unless_an_earlier_daybook_has_admitted_that(bool wasAdmitted)
    {
        var options = new JsonEventSerializer().Options;
        var before = new TypeShape(StoredKind.Command, "Rate", typeof(Flagged), options);
        var after = new TypeShape(StoredKind.Command, "Rate", typeof(Rated), options);
        List<RecordedShape> records = wasAdmitted ? [before.ToRecord(), after.ToRecord()] : [before.ToRecord()];
        var known = new KnownShapes();

        var plan = new ShapePlan(new([after], known) { HasTimers = true }, records, sendsCommands: false);
        known.Learn(records);
        known.LearnReplacements([.. records, .. plan.Additions]);

        Assert.Equal(wasAdmitted, known.ChangesSince(before.Id, after)!.In("""{"isBlocked":true}"""u8).Length == 0);
        Assert.Equal(wasAdmitted, plan.Timers.Count == 0);
    }

    private static void ExpectUnreadable(Exception? error, string cause)
    {
        Assert.Equal(ErrorCode.UnknownType, Assert.IsType<DaybookException>(error).Code);
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
    }

    private DaybookBuilder Release<T>() => _book.Builder().AddHandlers(typeof(LoanHandlers<T>));

    private async Task AgreeAsync<T>(T terms, string loan)
    {
        await using var book = await Release<T>().OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Agree<T>(loan, terms)));
    }

    private async Task<T> ReadAsync<T>(string loan, DaybookBuilder? release = null)
    {
        await using var book = await (release ?? Release<T>()).OpenAsync();
        return (await book.ReadAsync<Loan<T>>(loan)).State!.Terms;
    }

    public enum Reworded { Approved, Refused }

    [Flags]
    public enum Rights { None = 0, Read = 1, Write = 2 }

    [Flags]
    public enum MoreRights { None = 0, Read = 1, Write = 2, Delete = 4 }

    public sealed record Boxed<T>(T Value);

    public sealed record Named<T>([property: JsonConverter(typeof(JsonStringEnumConverter))] T Value);

    public sealed record Noteless(decimal Fee, Appended Verdict);

    public sealed record Patched(decimal Fee, Verdict Verdict, bool IsChecked = false);

    public sealed record Flagged(bool IsBlocked);

    public sealed record Rated(Verdict Verdict = Verdict.Approved);

    public sealed record Settable
    {
        public decimal Fee { get; init; }

        public Verdict Verdict { get; init; }
    }

    [Projection("verdicts")]
    public sealed class Verdicts : IDocumentProjection<Terms>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            projected.Body is Agreed<Terms> ? [projected.Recorded.Stream.Value] : [];

        public Terms? Apply(string key, Terms? document, ProjectedEvent projected) => ((Agreed<Terms>)projected.Body).Terms;
    }

    [Reaction("letters", Start = ReactionStart.Beginning)]
    public sealed class Letters : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Agreed<Terms>;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }
}
