using System.Text.Json;
using Daybook.Cli.Tests.Importing.Parcels;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Marten;
using Weasel.Core;

namespace Daybook.Cli.Tests.Importing;

/// <summary>What only the operator can decide, and how an import of 0.6.0, which did not ask, is resumed.</summary>
public sealed partial class MartenImportTests
{
    private const string Namespace = "Daybook.Cli.Tests.Importing.Parcels";
    private const string OldKey = $"weighed ({Namespace}.OldScale+Weighed, Daybook.Cli.Tests)";
    private const string NewKey = $"weighed ({Namespace}.NewScale+Weighed, Daybook.Cli.Tests)";

    private static readonly ParcelSettings s_plain =
        new() { Identity = JasperFx.Events.StreamIdentity.AsString, Appends = JasperFx.Events.EventAppendMode.Rich };

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Second_class_of_an_alias_is_refused_until_each_has_a_name()
    {
        await using var marten = await StoreAsync("classes", s_plain.ApplyTo);
        await StartParcelAsync(marten, "a", new OldScale.Weighed(1));
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
        await ImportsAsync("classes");
        await StartParcelAsync(marten, "b", new OldScale.Weighed(2), new NewScale.Weighed(3), new NewScale.Weighed(4));
        await ExecuteAsync("update classes.mt_events set mt_dotnet_type = null where version = 3");

        await FailsAsync("classes", $"\"{NewKey}\", \"{OldKey}\"");
        await WriteMapAsync($$"""{ "{{OldKey}}": "parcel.weighed.v1", "{{NewKey}}": "parcel.weighed.v2" }""");
        await FailsAsync("classes", "no name for: event type 'weighed'");
        await WriteMapAsync(
            $$"""{ "{{OldKey}}": "parcel.weighed.v1", "{{NewKey}}": "parcel.weighed.v2", "weighed": "parcel.weighed.v2" }""");
        await ImportsAsync("classes");

        Assert.Equal("2 kg | 3 g | 4 g", await ParcelAsync("b"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Versions_of_an_assembly_do_not_make_a_second_class()
    {
        await using var marten = await StoreAsync("generic", s_plain.ApplyTo);
        await StartParcelAsync(marten, "a", new OldScale.Weighed(1), new OldScale.Weighed(2));
        await ExecuteAsync("update generic.mt_events set mt_dotnet_type = " +
            "'Box`1[[Item, Shop, Version=' || version || '.0.0.0, Culture=neutral, PublicKeyToken=null]], Shop'");

        await ImportAsync("generic");

        Assert.Equal("""{"weighed":"weighed"}""", (await ReadMapAsync())["events"]!.ToJsonString());
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Classes_in_type_names_need_a_decision_and_an_unchanged_copy_resumes()
    {
        await using var marten = await StoreAsync("typed", (s_plain with { UsesNewtonsoft = true }).ApplyTo);
        var handedOver = new ParcelHandedOver(new List<Carrier> { new Courier("amy", 7) }, null);
        await StartParcelAsync(marten, "a", handedOver);
        await WriteMapAsync("""{ "parcel_handed_over": "parcel.handed-over" }""");
        await FailsAsync("typed", $"in $type: '{Namespace}.Courier, Daybook.Cli.Tests'.");
        await EditMapAsync("keepTypeNames", "true");
        await ImportsAsync("typed");
        await StartParcelAsync(marten, "b", handedOver);
        await EditMapAsync("keepTypeNames", "null");
        await EditMapAsync("unwrapCollections", "true");
        await EditMapAsync("types", $$"""{ "{{Namespace}}.Courier, Daybook.Cli.Tests": "courier" }""");

        await FailsAsync("typed", "as an earlier release did, add \"keepTypeNames\": true");
        await EditMapAsync("keepTypeNames", "true");
        Assert.Contains(" 1 event was copied", await ImportsAsync("typed"), StringComparison.Ordinal);

        DeleteBook();
        await EditMapAsync("keepTypeNames", "false");
        await ImportsAsync("typed");
        Assert.Equal("Courier { Name = amy, BikeNumber = 7 } ", await ParcelAsync("b"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task One_refusal_lists_all_that_would_be_misread()
    {
        await using var marten = await StoreAsync("misread", (s_plain with { Naming = JsonNamingPolicy.KebabCaseLower }).ApplyTo);
        await StartParcelAsync(marten, "a", new ParcelHandedOver([new Courier("amy", 7)], s_day), new Tombstone("x"));
        var references = new NewtonsoftBodies(Casing.Default, EnumStorage.AsInteger).Settings;
        references.PreserveReferencesHandling = Newtonsoft.Json.PreserveReferencesHandling.Objects;
        var body = Newtonsoft.Json.JsonConvert.SerializeObject(new Tombstone("x"), references);
        await ExecuteAsync($"update misread.mt_events set data = '{body}' where version = 2");
        await WriteMapAsync("{}");

        var (code, _, error) = await ImportAsync("misread");

        Assert.Equal((2, false), (code, Directory.Exists(_folder["book"])));
        Assert.All(["event type 'tombstone'", "'tombstone' have object references", "'bike-number', 'picked-up'."],
            text => Assert.Contains(text, error, StringComparison.Ordinal));
    }

    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData("renamed", "old/{id}", "2 kg", "3 events were")]
    [InlineData("omitted", "(omit)", "2 kg", "1 event was")]
    [InlineData("joined", "parcel/{id}", "1 kg | 1 kg | 2 kg", "3 events were")]
    public async Task Archived_events_of_a_restarted_stream_need_a_decision(string schema, string name, string state, string copied)
    {
        await using var marten = await StoreAsync(schema, (s_plain with { PartitionsArchive = true }).ApplyTo);
        await StartParcelAsync(marten, "a", new OldScale.Weighed(1), new OldScale.Weighed(1));
        await using var session = marten.LightweightSession();
        session.Events.ArchiveStream("a");
        await session.SaveChangesAsync();
        await StartParcelAsync(marten, "a", new OldScale.Weighed(2));
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");

        await FailsAsync(schema, "\"text_parcel (before restart)\": \"archived-parcel/{id}\"");
        await EditMapAsync("streams", $$"""{ "text_parcel": "parcel/{id}", "text_parcel (before restart)": "{{name}}" }""");

        Assert.Contains($" {copied} copied", await ImportsAsync(schema), StringComparison.Ordinal);
        Assert.Equal(state, await ParcelAsync("a"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Only_the_tombstones_of_Marten_are_left_out_and_a_copy_without_any_resumes()
    {
        await using var marten = await StoreAsync("graves", s_plain.ApplyTo);
        await StartParcelAsync(marten, "a", new Tombstone("mine"), new OldScale.Weighed(1));
        await Assert.ThrowsAnyAsync<Exception>(() => StartParcelAsync(marten, "a", new OldScale.Weighed(2), new OldScale.Weighed(3)));
        await Wait.UntilAsync(async () => (await ClassesAsync("graves", "stream_id <> 'a'")).Count > 0, "Marten has its tombstones");
        await ExecuteAsync("update graves.mt_events set mt_dotnet_type = null where seq_id in (1, 4)");
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
        await FailsAsync("graves", "no name for: event type 'tombstone'.");
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1", "tombstone": "(omit)" }""");
        await ImportsAsync("graves");
        Assert.Equal("1 kg", await ParcelAsync("a"));

        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1", "tombstone": "parcel.tombstone" }""");
        await FailsAsync("graves", "\"tombstone\" to \"(omit)\"");
        DeleteBook();

        Assert.Contains(" 2 events were copied", await ImportsAsync("graves"), StringComparison.Ordinal);
        Assert.Equal("mine | 1 kg", await ParcelAsync("a"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Stream_that_Marten_has_deleted_fails_each_run_until_it_is_deleted_or_kept()
    {
        await using var marten = await StoreAsync("vanished", s_plain.ApplyTo);
        foreach (var key in new[] { "erased", "kept", "other-1", "stays" })
            await StartParcelAsync(marten, key, new OldScale.Weighed(1));
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
        await ImportsAsync("vanished");
        foreach (var key in new[] { "erased", "kept", "other-1" })
            await marten.Advanced.Clean.DeleteSingleEventStreamAsync(key);

        var (code, output, _) = await ImportAsync("vanished", "--report", _folder["report"]);
        Assert.Equal(1, code);
        Assert.All(["parcel/erased\tis not in Marten", "no longer has 3 streams", "3 of 4 streams differ"],
            text => Assert.Contains(text, output, StringComparison.Ordinal));
        Assert.Matches("start the application.*delete parcel/erased --book http://HOST:PORT.*stop the application, and import", output);
        Assert.Contains("parcel/other-1\t0\t1\t", await File.ReadAllTextAsync(_folder["report"]), StringComparison.Ordinal);
        await EditMapAsync("keepStreams", """["parcel/kept", "parcel/other-*"]""");
        Assert.Contains("no longer has 1 stream ", (await ImportAsync("vanished")).Output, StringComparison.Ordinal);
        await using (var book = await OpenParcelsAsync())
        {
            await book.Admin.DeleteAggregatesAsync([new StreamId("parcel/erased")]);
            EventData[] own = [new("parcel.weighed.v1", """{"kilos":1}"""u8.ToArray())];
            await book.Streams.AppendAsync(new StreamId("parcel/own"), ExpectedVersion.Any, own, CommandId.From("own", "1"));
        }
        await ImportsAsync("vanished");

        await EditMapAsync("keepStreams", "null");
        await EditMapAsync("streams", """{ "text_parcel": "(omit)", "": "another-module/{id}" }""");
        await ImportsAsync("vanished");
    }

    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData("plain", "parcel/")]
    [InlineData("scoped", "parcel/{scope}")]
    public async Task Stores_that_share_a_category_miss_only_their_own_streams(string schema, string prefix)
    {
        await using var north = await StoreAsync($"{schema}_north", s_plain.ApplyTo);
        await using var south = await StoreAsync($"{schema}_south", s_plain.ApplyTo);
        await StartParcelAsync(north, "a", new OldScale.Weighed(1));
        await StartParcelAsync(south, "a", new OldScale.Weighed(2));
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
        foreach (var store in new[] { "north", "south" })
        {
            await ExecuteAsync($"update {schema}_{store}.mt_events set tenant_id = 'acme'");
            await EditMapAsync("streams", $$"""{ "text_parcel": "{{prefix}}{{store}}-{id}" }""");
            await ImportsAsync($"{schema}_{store}");
        }
        await ExecuteAsync($"delete from {schema}_south.mt_events");

        var (code, output, _) = await ImportAsync($"{schema}_south");

        Assert.Equal(1, code);
        Assert.Contains("south-a\tis not in Marten", output, StringComparison.Ordinal);
        Assert.DoesNotContain("north-a", output, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Stream_that_was_deleted_and_restarted_fails_with_cause_and_remedy()
    {
        await using var marten = await StoreAsync("reborn", s_plain.ApplyTo);
        await StartParcelAsync(marten, "a", new OldScale.Weighed(1), new OldScale.Weighed(2));
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
        await ImportsAsync("reborn");
        await marten.Advanced.Clean.DeleteSingleEventStreamAsync("a");
        await StartParcelAsync(marten, "a", new OldScale.Weighed(3));

        var (code, output, _) = await ImportAsync("reborn");
        Assert.Equal(1, code);
        Assert.All(["parcel/a\thas 1 event in Marten and 2 events in the book", "deleted and restarted", "import into a new book"],
            text => Assert.Contains(text, output, StringComparison.Ordinal));
        await using var session = marten.LightweightSession();
        session.Events.Append("a", new OldScale.Weighed(4));
        await session.SaveChangesAsync();
        await FailsAsync("reborn", "deleted and restarted, in Marten, import into a new book");

        DeleteBook();
        await ImportsAsync("reborn");
        Assert.Equal("3 kg | 4 kg", await ParcelAsync("a"));
    }

    private static async Task StartParcelAsync(DocumentStore marten, string key, params object[] events)
    {
        await using var session = marten.LightweightSession();
        session.Events.StartStream<TextParcel>(key, events);
        await session.SaveChangesAsync();
    }

    private Task WriteMapAsync(string events) =>
        File.WriteAllTextAsync(_folder["map"], $$"""{ "events": {{events}}, "streams": { "text_parcel": "parcel/{id}" } }""");

    private async Task<string> ParcelAsync(string key)
    {
        await using var book = await OpenParcelsAsync();
        return await ReadParcelAsync(book, new ParcelId(null, key));
    }
}
