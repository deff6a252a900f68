using System.Text;
using System.Text.RegularExpressions;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;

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
    public async Task Only_entries_with_personal_data_outside_events_have_the_feature()
    {
        var stores = await EmptyAsync();
        await using var book = await FillAsync(stores);
        var entries = await stores.EntriesAsync();
        Assert.All(FormatSix.Commands, each => Assert.Equal(each.Format == 6,
            EntryFormat.Of(entries.Single(entry => HasCommand(entry, each.Command))).Features.HasFlag(EntryFeatures.SealedValues)));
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

    private static ValueTask<List<CommandScheduled>> TimersAsync(Book book) =>
        book.StoredEventsAsync().Select(e => book.Model.Codec.Read(e)).OfType<CommandScheduled>().ToListAsync();

    private static async Task<IEnumerable<string>> ClaimsAsync(FormatSix stores) => (await stores.EntriesAsync())
        .SelectMany(entry => ClaimName().Matches(Encoding.Latin1.GetString(entry))).Select(found => found.Value).Distinct();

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
