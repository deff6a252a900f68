using System.Text;
using System.Text.RegularExpressions;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

using static Daybook.Core.Tests.Records.FormatSix;

namespace Daybook.Core.Tests.Records;

/// <summary>Personal data outside events. Books hold these bytes and names, so a failure here is never fixed in the fixture.</summary>
public sealed partial class FormatSixTests
{
    private const string Claim = "member.email/#ab3f661fa1be0f0d692f21ce9c00f789";

    [Fact]
    public async Task Stored_results_and_details_are_decrypted_for_a_retry()
    {
        var stores = await StoredAsync();
        await using var book = await stores.OpenAsync();
        Assert.Equal(new Card(Email, 3), Assert.IsType<Outcome.Accepted>(await SendAsync(book, new ShowCard("ann"))).Result);
        Assert.Equal($"Hello {Email}", Assert.IsType<Outcome.Accepted>(await SendAsync(book, new Greet("ann"))).Result);
        Assert.Equal($"{Email} is blocked", Assert.IsType<Outcome.Rejected>(await SendAsync(book, new Ban("ann"))).Detail);
        var entries = await stores.EntriesAsync();
        Assert.All(FormatSix.Commands, each => Assert.Single(entries, entry => HasCommand(entry, each.Command))); // none was decided again
    }

    [Fact]
    public async Task Stored_timers_send_their_commands()
    {
        await using var book = await (await StoredAsync()).OpenAsync();
        var results = new List<object?>();
        foreach (var timer in await TimersAsync(book))
        {
            var command = new StoredCommand(Guid.NewGuid(), timer.Command, timer.Body, "test", null, null, null);
            results.Add(Assert.IsType<Outcome.Accepted>(await command.SendAsync(book, default)).Result);
        }
        Assert.Equal([$"Sent to {Email}", 1], results);
    }

    [Fact]
    public async Task Stored_claim_protects_its_value_and_a_backfill_adds_no_other()
    {
        var stores = await StoredAsync();
        await using var book = await stores.OpenAsync();
        await book.Admin.BackfillUniqueValuesAsync();
        Assert.Equal([Claim], await ClaimsAsync(stores));
        Assert.IsType<Outcome.Rejected>(await book.Send(new Join("bob", Email)));
    }

    [Fact]
    public async Task Claim_and_timer_are_written_with_the_pinned_name_and_stamp()
    {
        var stores = await EmptyAsync();
        await using var book = await FillAsync(stores);
        Assert.Equal([Claim], await ClaimsAsync(stores));
        Assert.Equal("""{"member":"ann","daybook.shape":"daec33d34db5"}""", Encoding.UTF8.GetString((await TimersAsync(book))[1].Body));
    }

    [Fact]
    public async Task Encrypted_values_are_written_as_in_the_fixture_but_for_their_ciphertext()
    {
        var stores = await EmptyAsync();
        await using var book = await FillAsync(stores);
        var pinned = SealedIn(JournalFixture.Read(FormatSix.File).Of("entry"));
        Assert.Equal(6, pinned.Length);
        Assert.Equal(pinned, SealedIn(await stores.EntriesAsync()));
    }

    [Fact]
    public async Task Key_of_the_hash_is_created_under_its_pinned_name()
    {
        var stores = new FormatSix();
        await using var book = await FillAsync(stores);
        Assert.Equal([("daybook.keys/unique-values", 32), ("member/ann", 32)],
            (await stores.Keys.ListAsync("")).Select(key => (key.Subject, key.Key.Length)).Order());
    }

    [Fact]
    public async Task Only_entries_with_personal_data_outside_events_state_format_6()
    {
        var stores = await EmptyAsync();
        await using var book = await FillAsync(stores);
        var entries = await stores.EntriesAsync();
        Assert.All(FormatSix.Commands, each => Assert.Equal(each.Format, entries.Single(entry => HasCommand(entry, each.Command))[1]));
    }

    [Fact]
    public async Task Participant_that_prepares_a_hashed_claim_states_format_6()
    {
        var stores = await EmptyAsync();
        await using var book = await stores.OpenAsync(partitions: 8);
        for (var i = 0; i < 4; i++)
            await book.Send(new Join($"m{i}", $"{i}{Email}"));
        var prepared = (await stores.EntriesAsync()).FindAll(PreparesClaim);
        Assert.NotEmpty(prepared);
        Assert.All(prepared, entry => Assert.Equal(6, entry[1]));
    }

    [Fact]
    public async Task Recovery_points_state_format_6_once_the_journal_has_it()
    {
        var written = await EmptyAsync();
        await using (var book = await FillAsync(written))
            Assert.Equal(6, await FormatOfNextPointAsync(written, book));
        foreach (var reopened in new[] { written, await StoredAsync() }) // from a recovery point, and from a replay
        {
            await using var book = await reopened.OpenAsync();
            Assert.Equal(6, await FormatOfNextPointAsync(reopened, book));
        }
    }

    [Fact]
    public async Task Recovery_points_of_other_journals_keep_format_2()
    {
        var stores = await EmptyAsync();
        await using var book = await stores.OpenAsync();
        Assert.Equal(2, await FormatOfNextPointAsync(stores, book));
    }

    private static bool HasCommand(byte[] entry, object command) => entry.AsSpan().IndexOf(IdOf(command).Value.ToByteArray()) >= 0;

    private static ValueTask<Outcome> SendAsync(Book book, object command) => book.SendAsync(command, IdOf(command));

    private static async Task<Book> FillAsync(FormatSix stores)
    {
        var book = await stores.OpenAsync();
        foreach (var (command, _) in FormatSix.Commands)
            await SendAsync(book, command);
        return book;
    }

    private static async Task<int> FormatOfNextPointAsync(FormatSix stores, Book book)
    {
        var before = await PointAsync();
        EventData[] events = [new("line", default)];
        await Task.WhenAll(Enumerable.Range(0, 1000).Select(async _ =>
            await book.Streams.AppendAsync(new StreamId("log/a"), ExpectedVersion.Any, events, Books.NewId())));
        await Wait.UntilAsync(async () => await PointAsync() != before, "a recovery point is taken");
        var ledger = await stores.Ledgers.OpenAsync((await PointAsync())!.Ledger);
        return (await ledger.ReadAsync(ledger.LastAddConfirmed)).Data.Span[1];

        async Task<RecoveryPoint?> PointAsync() =>
            JournalManifest.Parse("journals/0", (await stores.Records.ReadAsync("journals/0"))!.Value.Span).RecoveryPoint;
    }

    private static ValueTask<List<CommandScheduled>> TimersAsync(Book book) =>
        book.StoredEventsAsync().Select(e => book.Model.Codec.Read(e)).OfType<CommandScheduled>().ToListAsync();

    private static async Task<IEnumerable<string>> ClaimsAsync(FormatSix stores) => (await stores.EntriesAsync())
        .SelectMany(entry => ClaimName().Matches(Encoding.Latin1.GetString(entry))).Select(found => found.Value).Distinct();

    private static bool PreparesClaim(byte[] entry)
    {
        for (var record = new RecordCursor(entry); record.MoveNext();)
        {
            if (record.Kind == RecordKind.Prepared && record.Body.IndexOf("member.email/#"u8) >= 0)
                return true;
        }
        return false;
    }

    private static string[] SealedIn(IEnumerable<byte[]> entries) =>
    [
        .. entries.SelectMany(entry => SealedObject().Matches(Encoding.Latin1.GetString(entry)))
            .Select(found => $"{found.Groups[1]} {found.Groups[2].Length} {found.Groups[3]}"),
    ];

    /// <summary>The subject, the ciphertext and the members that stay readable.</summary>
    [GeneratedRegex("""\{"\$personal":\{"([^"]+)":"([^"]+)"\}([^}]*)\}""")]
    private static partial Regex SealedObject();

    [GeneratedRegex(@"member\.email/[ -~]+")]
    private static partial Regex ClaimName();
}
