using System.Text;
using System.Text.Json.Nodes;
using Daybook.Cli.Tests.Importing.Parcels;
using Daybook.Servers.Debian;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Bodies that do not show whether a name is the serializer's or is data.</summary>
public sealed partial class MartenImportTests
{
    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData("nested_kebab", "net-amount")]
    [InlineData("nested_umlaut", "größe-netto")]
    [InlineData("nested_upper", "GRÖSSE_NETTO")]
    public async Task Nested_name_in_another_casing_is_refused_until_it_is_renamed(string schema, string name)
    {
        await StoreBodyAsync(schema, $$"""{ "price": { "{{name}}": 250 } }""");

        await FailsAsync(schema, $"kebab case or upper snake case: '{name}'.");
        await EditMapAsync("members", $$"""{ "{{name}}": "Net" }""");

        await CopiesBodyAsync(schema, """{ "price": { "Net": 250 } }""");
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Pattern_keeps_the_dictionary_keys_that_it_matches()
    {
        await StoreBodyAsync("patterns", """{ "цена_нетто": 1, "stock": { "sku-a": 1, "sku-b": 2, "sku_c": 3, "en-gb": 4 } }""");
        await EditMapAsync("members", """{ "sku*": "sku*", "(a b*": "(a b*" }""");

        await FailsAsync("patterns", "upper snake case: 'en-gb'.");
        await FailsAsync("patterns", "names in snake case: 'цена_нетто'.");
        await EditMapAsync("members", """{ "sku*": "sku*", "en-gb": "en-gb" }""");
        await EditMapAsync("otherMembers", "\"camelCase\"");

        await CopiesBodyAsync("patterns", """{ "ценаНетто": 1, "stock": { "sku-a": 1, "sku-b": 2, "sku_c": 3, "en-gb": 4 } }""");
    }

    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData("data_array", "Vendor.Line[], Vendor")]
    [InlineData("data_list", "System.Collections.Generic.List`1[[Vendor.Line, Vendor]], mscorlib")]
    public async Task Wrapped_collection_may_be_data_and_needs_a_decision(string schema, string type)
    {
        var body = $$"""{ "Payload": { "$type": "{{type}}", "$values": [1, 2] } }""";
        await StoreBodyAsync(schema, body);

        await FailsAsync(schema, $"collections in $type: '{type}'.");
        await EditMapAsync("types", $$"""{ "{{type}}": "{{type}}" }""");

        await CopiesBodyAsync(schema, body);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Sorted_collection_needs_its_own_decision()
    {
        const string Sorted = "System.Collections.Generic.SortedDictionary`2[[System.String, mscorlib],[System.Int32, mscorlib]], System";
        await StoreBodyAsync("sorted",
            $$"""{ "Rates": { "$type": "{{Sorted}}", "anna": 1, "bo": 2 }, "Ids": { "$type": "Id[], Shop", "$values": [7] } }""");
        File.Delete(_folder["map"]);
        Assert.Contains("\"unwrapCollections\"", (await ImportAsync("sorted")).Output, StringComparison.Ordinal);
        await FailsAsync("sorted", "collections in $type: 'Id[], Shop'.");
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
        await EditMapAsync("unwrapCollections", "true");

        await FailsAsync("sorted", $"members in $type: '{Sorted}'.");
        await EditMapAsync("types", $$"""{ "{{Sorted}}": "(omit)" }""");

        await CopiesBodyAsync("sorted", """{ "Rates": { "anna": 1, "bo": 2 }, "Ids": [7] }""");
    }

    /// <summary>Makes a store with one event, and a mapping file that only names it.</summary>
    private async Task StoreBodyAsync(string schema, string body)
    {
        await using var marten = await StoreAsync(schema, s_plain.ApplyTo);
        await StartParcelAsync(marten, "a", new OldScale.Weighed(1));
        await ExecuteAsync($"update {schema}.mt_events set data = '{body}'");
        await WriteMapAsync("""{ "weighed": "parcel.weighed.v1" }""");
    }

    private async Task CopiesBodyAsync(string schema, string expected)
    {
        await ImportsAsync(schema);
        await using var book = await OpenParcelsAsync();
        var copied = Encoding.UTF8.GetString((await book.Streams.ReadAsync(new StreamId("parcel/a")).SingleAsync()).Data.Span);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), JsonNode.Parse(copied)), copied);
    }
}
