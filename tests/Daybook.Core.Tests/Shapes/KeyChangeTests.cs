using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Subjects;
using Daybook.Testing.Releases;

namespace Daybook.Core.Tests.Shapes;

/// <summary>A release must find the aggregates and data subjects that earlier ones have stored.</summary>
public sealed partial class KeyChangeTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private readonly MemorySubjectKeyStore _keys = new();

    [Theory]
    [InlineData(typeof(Seats.Place), typeof(Seats.Swapped), "(integer Row, integer Number) has become (integer Number, integer Row)")]
    [InlineData(typeof(Seats.Place), typeof(Seats.BothRenamed), "has become (integer Line, integer Chair)")]
    [InlineData(typeof(Seats.Place), typeof(Seats.Longer), "integer Floor")]
    [InlineData(typeof(Seats.Longer), typeof(Seats.Place), "integer Floor")]
    [InlineData(typeof(Seats.Pair<Seats.Place>), typeof(Seats.Pair<Seats.Swapped>), "has become (integer Number, integer Row)")]
    [InlineData(typeof(Seats.Pair<DateOnly>), typeof(Seats.Pair<DateTime>), "DateOnly has become DateTime")]
    [InlineData(typeof(string), typeof(Guid), "string has become Guid")]
    [InlineData(typeof(Guid), typeof(string), "Guid has become string")]
    [InlineData(typeof(Seats.Id<string>), typeof(Seats.Id<int>), "string has become integer")]
    [InlineData(typeof(int), typeof(Seats.Zone), "integer has become enum")]
    [InlineData(typeof(Seats.Zone), typeof(Seats.RenamedZone), "Circle is gone, and Balcony is new")]
    [InlineData(typeof(Seats.Extras), typeof(Seats.NamedExtras), "Both changes the text")]
    [InlineData(typeof(Seats.NamedExtras), typeof(Seats.Extras), "Both changes the text")]
    [InlineData(typeof(string), typeof(Seats.Upper), "has become \" AB \"")]
    [InlineData(typeof(string), typeof(Seats.UpperByAccessor), "has become \" AB \"")]
    [InlineData(typeof(string), typeof(Seats.UpperByFactory), "has become \" AB \"")]
    [InlineData(typeof(Seats.Nested), typeof(Seats.SwappedNested), "has become (integer Number, integer Row)")]
    [InlineData(typeof(Seats.Dashed), typeof(Seats.Compact), "has become \"0a1b2c3d4e5f")]
    [InlineData(typeof(Seats.InHall), typeof(Seats.SwappedInHall), "has become (integer Number, integer Row)")]
    [InlineData(typeof(Seats.Wrapped), typeof(Seats.Swapped), "has become (integer Number, integer Row)")]
    [InlineData(typeof(string), typeof(Seats.Code), "has become \"ABCDEFAB\"")]
    [InlineData(typeof(Seats.Night), typeof(Seats.ShortNight), "has become \"8-010203\"")]
    [InlineData(typeof(Seats.ZoneFirst<Seats.Zone>), typeof(Seats.ZoneLast), "-Circle\"")]
    public async Task Key_that_can_get_another_text_is_refused_until_it_is_accepted(Type before, Type after, string cause)
    {
        await OpenAsync(Selling(before));
        await RefuseThenAcceptAsync(() => Selling(after), cause);
        Assert.Contains(await OpenAsync(Selling(before)), line => line.Contains("The keys of 'seat'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(typeof(int), typeof(long?))]
    [InlineData(typeof(int), typeof(string))]
    [InlineData(typeof(Guid), typeof(Seats.Id<Guid>))]
    [InlineData(typeof(Seats.Id<string>), typeof(string))]
    [InlineData(typeof(Guid), typeof(Seats.Dashed))]
    [InlineData(typeof(Seats.Place), typeof(Seats.OneRenamed))]
    [InlineData(typeof((int, int)), typeof(Seats.Place))]
    [InlineData(typeof(Seats.Zone), typeof(Seats.MoreZones))]
    [InlineData(typeof(Seats.Zone), typeof(Seats.FewerZones))]
    [InlineData(typeof(Seats.Extras), typeof(Seats.MoreExtras))]
    [InlineData(typeof(Seats.Zone), typeof(Seats.OtherZones))]
    [InlineData(typeof(Seats.ZoneFirst<Seats.Zone>), typeof(Seats.ZoneFirst<Seats.MoreZones>))]
    public async Task Key_that_keeps_its_text_is_deployed_and_rolled_back_without_a_warning(Type before, Type after)
    {
        foreach (var key in new[] { before, after, before, after })
            Assert.DoesNotContain(await OpenAsync(Selling(key)), line => line.Contains("The keys of", StringComparison.Ordinal));
        Assert.InRange((await ShapeRecords.ReadAsync(_records, default)).Keys.Count(each => each.Name == "seat"), 1, 2);
    }

    [Theory]
    [InlineData(typeof(Seats.Royal), typeof(Seats.Imperial), "\"royal\" has become \"imperial\"")]
    [InlineData(typeof(Seats.RowFirst), typeof(Seats.NumberFirst), "has become (integer Number, integer Row)")]
    [InlineData(typeof(Seats.Selling<string>), typeof(Seats.Giving<Guid>), "string has become Guid")]
    public async Task Handler_that_names_other_streams_is_refused(Type before, Type after, string cause)
    {
        await OpenAsync(Shared().AddHandlers(before));
        await RefuseThenAcceptAsync(() => Shared().AddHandlers(after), cause);
    }

    [Fact]
    public async Task Members_are_renamed_one_release_at_a_time_but_an_enum_member_is_not()
    {
        foreach (var key in new[] { typeof(Seats.Place), typeof(Seats.OneRenamed), typeof(Seats.BothRenamed) })
            await OpenAsync(Selling(key));
        await RefuseThenAcceptAsync(() => Selling(typeof(Seats.RenamedZone)), "has become enum");
        await OpenAsync(Shared().AddAggregate<Seats.Seat>());
        await RefuseThenAcceptAsync(() => Selling(typeof(Seats.Zone)), "Balcony is gone");
    }

    [Fact]
    public async Task Command_can_bring_another_form_but_not_change_its_own()
    {
        await OpenAsync(Selling(typeof(string)));
        await OpenAsync(Selling(typeof(string)).AddHandlers(typeof(Seats.Giving<Guid>)));
        await RefuseThenAcceptAsync(() => Selling(typeof(Guid)).AddHandlers(typeof(Seats.Giving<string>)), "Guid has become string");
    }

    [Fact]
    public async Task Command_that_is_replaced_by_one_with_a_new_form_is_refused_even_if_another_keeps_the_old_form()
    {
        await OpenAsync(Selling(typeof(Seats.Place)).AddHandlers(typeof(Seats.RowFirst)));
        await RefuseThenAcceptAsync(() => Selling(typeof(Seats.Place)).AddHandlers(typeof(Seats.Giving<Guid>)), "has become Guid");
    }

    [Fact]
    public async Task Command_can_be_added_after_a_rollback()
    {
        foreach (var key in new[] { typeof(int), typeof(string), typeof(int) })
            await OpenAsync(Selling(key));
        var log = await OpenAsync(Selling(typeof(int)).AddHandlers(typeof(Seats.Giving<int>)));
        Assert.Contains(log, line => line.StartsWith("Warning: This release may not find data", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Reordered_or_renamed_tag_is_refused()
    {
        await OpenAsync(Shared().AddAggregate<Seats.Hold<Seats.Held>>());
        await RefuseThenAcceptAsync(() => Shared().AddAggregate<Seats.Hold<Seats.HeldSwapped>>(), "has become (integer Number");
        await RefuseThenAcceptAsync(() => Shared().AddAggregate<Seats.Option>(), "\"hold\" has become \"option\"");
    }

    [Fact]
    public async Task Data_subject_with_another_key_or_category_is_refused()
    {
        await OpenAsync(Shared().UseSubjectKeys(_keys).AddEvent<Seats.Named<Seats.Place>>());
        await RefuseThenAcceptAsync(() => Shared().UseSubjectKeys(_keys).AddEvent<Seats.Named<Seats.Swapped>>(), "subjects of 'buyer'");
        await RefuseThenAcceptAsync(() => Shared().UseSubjectKeys(_keys).AddEvent<Seats.NamedGuest>(), "\"buyer\" has become \"guest\"");
    }

    [Fact]
    public async Task Unique_value_stays_taken_when_its_members_are_reordered()
    {
        await using (var first = await Local(new()).AddHandlers(typeof(Seats.Issuing<Seats.Place>)).OpenAsync())
            Assert.IsType<Outcome.Accepted>(await first.Send(new Seats.Issue<Seats.Place>(1, new(Row: 3, Number: 7))));
        await using var book = await Local(new()).AddHandlers(typeof(Seats.Issuing<Seats.Swapped>)).OpenAsync();
        Assert.IsType<Outcome.Rejected>(await book.Send(new Seats.Issue<Seats.Swapped>(2, new(Row: 3, Number: 7))));
        Assert.IsType<Outcome.Accepted>(await book.Send(new Seats.Issue<Seats.Swapped>(3, new(Row: 7, Number: 3))));
    }

    [Fact]
    public async Task Key_of_a_local_book_changes_freely_until_an_aggregate_is_stored()
    {
        DaybookBuilder First(DaybookBuilder builder) => Local(builder).AddHandlers(typeof(Seats.Selling<Guid>));
        await OpenAsync(First(new()));
        await using (var book = await Local(new()).AddHandlers(typeof(Seats.Selling<string>)).OpenAsync())
            Assert.IsType<Outcome.Accepted>(await book.Send(new Seats.Sell<string>("a")));
        var failure = Assert.Single(await StoredEvents.FoldAsync(builder => First(builder)));
        await RefuseThenAcceptAsync(() => First(new()), failure.Error);
    }

    [Fact]
    public async Task Keys_are_recorded_where_earlier_releases_ignore_them_and_are_added_to_their_books()
    {
        await OpenAsync(Selling(typeof(Seats.Pair<Seats.Zone>)));
        var record = (await _records.ReadAsync("shapes/0"))!;
        var json = JsonNode.Parse(record.Value.Span)!.AsObject();
        Assert.Equal(1, (int)json["format"]!);
        Assert.Equal(["Event", "State"], json["shapes"]!.AsArray().Select(shape => (string)shape!["kind"]!));
        var keys = json["keys"]!.AsArray();
        Assert.Equal(["Keys seat", "Keys seat (getters)", "Keys (folds)"], keys.Select(each => $"{each!["kind"]} {each["name"]}"));
        Assert.Equal("""[{"site":"Sell\u00601.Seat","form":{"kind":"given"}}]""", (string)keys[1]!["text"]!);
        Assert.Equal("""{"kind":"Keys","name":"(folds)","id":"4f53cda18c2b","text":"[]"}""", keys[2]!.ToJsonString());
        Assert.Equal("""[{"site":"Sell\u00601.Seat","form":{"kind":"composite","parts":[{"kind":"integer","member":"Show"},"""
            + """{"kind":"enum","member":"Seat","values":{"Circle":1,"Stalls":0}}]}}]""", (string)keys[0]!["text"]!);

        json.Remove("keys");
        await _records.UpdateAsync(record.Key, Encoding.UTF8.GetBytes(json.ToJsonString()), record.Version);
        await OpenAsync(Selling(typeof(Seats.Pair<Seats.Zone>)));
        Assert.Equal(2, (await _records.ListAsync(BookKeys.Shapes)).Count);
        await RefuseThenAcceptAsync(() => Selling(typeof(Seats.Pair<Seats.RenamedZone>)), "Circle is gone");
    }

    [Theory]
    [InlineData("keys")]
    [InlineData("[null]")]
    [InlineData("""[{"site":"a","form":{"kind":"composite","parts":[{"kind":"enum"}]}}]""")]
    public async Task Damaged_form_keeps_the_book_from_opening(string text)
    {
        await new ShapeRecords([], 0).TryAddAsync(_records, [new(StoredKind.Keys, "seat", TypeShape.IdOf(text), text)], default);
        Assert.Equal(ErrorCode.Corrupted, (await Assert.ThrowsAsync<DaybookException>(() => OpenAsync(Selling(typeof(int))))).Code);
    }

    [GeneratedRegex("""AcceptShape\("([\w.]+)", "(\w+)"\)""")]
    private static partial Regex Acceptance();

    private static async Task<IReadOnlyList<string>> OpenAsync(DaybookBuilder release)
    {
        using var log = new LogLines();
        await using var book = await release.OpenAsync(logging: log);
        return log.Lines;
    }

    /// <summary>The acceptance is recorded, so the last start does without it.</summary>
    private static async Task RefuseThenAcceptAsync(Func<DaybookBuilder> release, string cause)
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => OpenAsync(release()));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
        var call = Acceptance().Match(refused.Message).Groups;
        await OpenAsync(release().AcceptShape(call[1].Value, call[2].Value));
        Assert.DoesNotContain(await OpenAsync(release()), line => line.Contains("AcceptShape", StringComparison.Ordinal));
    }

    private DaybookBuilder Local(DaybookBuilder builder) =>
        builder.UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = 2);

    /// <summary>A book to which another process may be writing.</summary>
    private DaybookBuilder Shared() => new DaybookBuilder()
        .UseLedgers(_ => new(new ForwardingLedgers(_ledgers))).UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = 1);

    private DaybookBuilder Selling(Type key) => Shared().AddHandlers(typeof(Seats.Selling<>).MakeGenericType(key));
}
