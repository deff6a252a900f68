using System.Text;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Mistakes;
using Daybook.Core.Tests.Upgrading;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects.Indirect;

/// <summary>Programs and books in which 0.3.0 ignores a mark. The analyzers' tests have all declarations.</summary>
public sealed class IndirectMarkTests
{
    private static readonly StreamId s_ann = new("member/ann");

    private readonly ReleasedBook _book = new(builder => builder.Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 1)));
    private readonly MemorySubjectKeyStore _keys = new();
    private readonly LogLines _log = new();

    [Fact]
    public async Task Plain_values_are_read_and_reported_until_they_are_redacted()
    {
        await StoreAsync(s_ann, "indirect.joined", """{"email":"ann@example.org","greeting":"Dear ann@example.org","plan":"basic"}""");
        await using (var book = await OpenAsync<Joined>())
        {
            Assert.Equal("ann@example.org", (await book.ReadAsync<Member<Joined>>("ann")).State!.Last.Email);
            ExpectLogged("Version 1 of 'member/ann' has personal data in plain text: email, greeting");
            Assert.Contains("FindUnprotectedEventsAsync", (string)book.Findings.Describe()["personal data"], StringComparison.Ordinal);
            await book.Send(new Record<Joined>("ann", new("ann@example.org", "basic")));

            var (stream, version, fields) = Assert.Single(await book.Admin.FindUnprotectedEventsAsync());
            await book.Admin.RedactAsync(new(stream, [version], fields, "Stored without encryption"));

            Assert.Empty(await book.Admin.FindUnprotectedEventsAsync());
            Assert.DoesNotContain("ann@", await StoredAsync(book), StringComparison.Ordinal);
            Assert.Equal("ann@example.org", (await book.ReadAsync<Member<Joined>>("ann")).State!.Last.Email);
        }
        await using var again = await OpenAsync<Joined>();
        Assert.Empty(again.Findings.Describe());
    }

    [Fact]
    public async Task Plain_computed_member_next_to_encrypted_ones_is_found()
    {
        await using (var old = await Builder<Unnamed>().OpenAsync())
            await old.Send(new Record<Unnamed>("ann", new("Ann") { Greeting = "Dear Ann" }));
        await using var book = await OpenAsync<Named>();

        Assert.Equal(PersonalDataState.Plain, (await book.PersonalData.EventsOfAsync(s_ann).SingleAsync()).State);
        var (stream, version, fields) = Assert.Single(await book.Admin.FindUnprotectedEventsAsync());
        await book.Admin.RedactAsync(new(stream, [version], fields, "Stored without encryption"));

        Assert.Equal(PersonalDataState.Encrypted, (await book.PersonalData.EventsOfAsync(s_ann).SingleAsync()).State);
        Assert.Equal("Ann", (await book.ReadAsync<Member<Named>>("ann")).State!.Last.Name);
    }

    [Fact]
    public async Task Member_that_is_computed_from_other_values_stays_readable()
    {
        await using var book = await OpenAsync<Joined>();
        await book.Send(new Record<Joined>("ann", new("ann@example.org", "basic")));

        var stored = JsonElement.Parse(await StoredAsync(book));

        Assert.Equal(["$personal", "label", "plan", "shout"],
            stored.EnumerateObject().Select(member => member.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Conditions_helpers_and_callbacks_pass_personal_data_on_but_a_validation_does_not()
    {
        await using var book = await OpenAsync<Treated>();
        await book.Send(new Record<Treated>("ann", new("flu", 25, 3)));

        var stored = JsonElement.Parse(await StoredAsync(book));

        Assert.Equal(["$personal", "days", "fee", "nights"],
            stored.EnumerateObject().Select(member => member.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Forgotten_subject_can_have_events_whose_computed_members_have_no_data()
    {
        await using var book = await OpenAsync<Joined>();
        await book.PersonalData.ForgetAsync(s_ann, new RemovalOptions { Force = true });

        Assert.IsType<Outcome.Accepted>(await book.Send(new Record<Joined>("ann", new(null, "basic"))));
        Assert.Empty(await book.Admin.FindUnprotectedEventsAsync());
    }

    [Fact]
    public async Task Member_that_is_computed_from_two_subjects_is_not_stored()
    {
        await using var book = await OpenAsync<Met>();
        await book.Send(new Record<Met>("ann", new("1", "2", "Ann", "Bob")));
        var recorded = await book.Streams.ReadAsync(s_ann).SingleAsync();

        Assert.Equal(["Ann", "Bob"], book.Model.Codec.Personal.TextsOf(new(recorded.Type, recorded.Data)));
        Assert.DoesNotContain("both", await StoredAsync(book), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Member_that_cannot_be_null_is_erased_to_an_empty_text_with_a_warning()
    {
        await using var book = await OpenAsync<Required>();
        await book.Send(new Record<Required>("ann", new("ann@example.org")));
        await book.PersonalData.ForgetAsync(s_ann);

        Assert.Equal("", (await book.ReadAsync<Member<Required>>("ann")).State!.Last.Email);
        ExpectLogged("Required.Email' holds personal data and cannot be null");
    }

    [Fact]
    public void Book_without_a_key_store_does_not_open() =>
        _book.Builder().AddHandlers(typeof(Recording<Joined>)).AssertRefused("no store for the keys");

    [Fact]
    public void Retention_policy_fails_the_start() =>
        Builder<Joined>().WithRetention(r => r.Category<Member<Joined>>(Retention.Last(1))).AssertRefused("cannot expire");

    [Fact]
    public void Tag_without_a_state_fails_the_start() =>
        Builder<Lost>().AssertRefused("no state has the category 'nowhere'", "remove the attribute");

    [Fact]
    public async Task Events_without_their_tag_are_refused()
    {
        await StoreAsync(s_ann, "indirect.befriended", """{"friend":"bob"}""");
        var refused = await States.Refused.OpeningAsync(Builder<Befriended>());

        Assert.Contains("such as version 1 of 'member/ann', were written without it", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Events_that_are_encrypted_for_their_stream_are_refused()
    {
        await using (var old = await Builder<Unaddressed>().OpenAsync())
            await old.Send(new Record<Unaddressed>("ann", new("17", "Ann")));
        var refused = await States.Refused.OpeningAsync(Builder<Addressed>());

        Assert.Contains("belongs to another data subject than before", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Duplicates_are_reported_until_a_value_changes()
    {
        await StoreAsync(new("party/1"), "indirect.listed", """{"email":"a"}""");
        await StoreAsync(new("party/2"), "indirect.listed", """{"email":"a"}""");
        await using var book = await _book.Builder().AddHandlers(typeof(Listing)).OpenAsync(logging: _log);
        ExpectLogged("have the same [Unique] Email. Change it in one of them");

        await book.Send(new Enlist("2", "b"));

        Assert.Empty((await book.Admin.BackfillUniqueValuesAsync()).Conflicts);
        Assert.IsType<Outcome.Rejected>(await book.Send(new Enlist("3", "a")));
    }

    [Fact]
    public void Record_of_the_check_is_read_and_written_as_pinned()
    {
        const string pinned = """{"format":1,"marks":"0001020304050607","streams":["member/ann"],"unlisted":2}""";
        var read = CheckRecords.Parse(new("checks/marks", Encoding.UTF8.GetBytes(pinned), 0), CheckedMarksJson.Default.CheckedMarks)!;

        Assert.Equal(pinned, JsonSerializer.Serialize(read, CheckedMarksJson.Default.CheckedMarks));
    }

    private static async Task<string> StoredAsync(Book book) =>
        string.Concat(await book.Streams.ReadAsync(s_ann).Select(e => Encoding.UTF8.GetString(e.Data.Span)).ToListAsync());

    private DaybookBuilder Builder<TEvent>()
        where TEvent : notnull => _book.Builder().UseSubjectKeys(_keys).AddHandlers(typeof(Recording<TEvent>));

    private ValueTask<Book> OpenAsync<TEvent>()
        where TEvent : notnull => Builder<TEvent>().OpenAsync(logging: _log);

    /// <summary>A program that does not know an event type stores its bytes as they are.</summary>
    private async Task StoreAsync(StreamId stream, string type, string json)
    {
        await using var book = await _book.OpenAsync();
        await book.Streams.AppendAsync(
            stream, ExpectedVersion.Any, new EventData[] { new(type, Encoding.UTF8.GetBytes(json)) }, new CommandId(Guid.NewGuid()));
    }

    private void ExpectLogged(string text) => Assert.Contains(_log.Lines, line => line.Contains(text, StringComparison.Ordinal));
}
