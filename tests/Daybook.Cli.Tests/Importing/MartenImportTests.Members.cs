using System.Text.Json.Nodes;
using Daybook.Embedded;
using Daybook.Servers.Debian;
using Marten;
using Weasel.Core;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class MartenImportTests
{
    private static readonly IncidentLogged s_logged = new(1.50m, new IncidentSite("a_b \"ü\""), new() { ["spare_wheel"] = 2 });

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Snake_case_names_are_refused_until_the_mapping_file_decides_each()
    {
        await using var marten = await StoreAsync("snake", o => o.UseSystemTextJsonForSerialization(casing: Casing.SnakeCase));
        var id = await LogAsync(marten);

        Assert.Contains("snake case", (await ImportAsync("snake")).Output, StringComparison.Ordinal);
        Assert.Equal("""{"net_cost":"netCost","post_code":null,"spare_wheel":null}""", (await ReadMapAsync())["members"]!.ToJsonString());
        await FailsAsync("snake", "names in snake case: 'post_code', 'spare_wheel'.");
        await EditMapAsync("otherMembers", "\"pascal\"");
        await FailsAsync("snake", "\"otherMembers\" is 'pascal'");
        await EditMapAsync("otherMembers", "\"camelCase\"");
        await EditMapAsync("members", """{ "spare_wheel": " " }""");
        await FailsAsync("snake", "'spare_wheel' has an empty name");
        Assert.False(Directory.Exists(_folder["book"]));
        await EditMapAsync("members", """{ "net_cost": "site" }""");
        await FailsAsync("snake", "both 'site' and 'net_cost'");
        await EditMapAsync("members", """{ "spare_wheel": "spare_wheel", "net_cost": "NetCost", "post_code": null }""");
        await ImportsAsync("snake");
        await LogAsync(marten);

        Assert.Contains(" 1 event was copied", await ImportsAsync("snake"), StringComparison.Ordinal);
        await using var book = await OpenIncidentsAsync();
        var incident = (await book.ReadAsync<SiteIncident>(id)).State!;
        Assert.Equal((s_logged.NetCost, s_logged.Site), (incident.NetCost, incident.Site));
        Assert.Equal(s_logged.Parts, incident.Parts);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Import_with_unchanged_bodies_resumes_as_the_refusal_says()
    {
        await using var marten = await StoreAsync("begun", o => o.UseSystemTextJsonForSerialization(casing: Casing.SnakeCase));
        await LogAsync(marten);
        await ImportAsync("begun");
        await EditMapAsync("members", "null");
        await EditMapAsync("otherMembers", "\"keep\"");
        await ImportsAsync("begun");
        await LogAsync(marten);

        await EditMapAsync("otherMembers", "null");
        await FailsAsync("begun", "an earlier release began, add only \"otherMembers\": \"keep\"");
        await EditMapAsync("otherMembers", "\"camelCase\"");
        await FailsAsync("begun", "of the book has other events");
        await EditMapAsync("otherMembers", "\"keep\"");

        Assert.Contains(" 1 event was copied", await ImportsAsync("begun"), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Dictionary_keys_need_no_decision_in_a_store_with_another_casing()
    {
        await using var marten = await StoreAsync("camel", o => o.UseSystemTextJsonForSerialization(casing: Casing.CamelCase));
        var id = await LogAsync(marten);

        await ImportAsync("camel");
        await ImportsAsync("camel");

        Assert.Equal(["events", "streams"], (await ReadMapAsync()).Select(section => section.Key));
        await using var book = await OpenIncidentsAsync();
        Assert.Equal(s_logged.Parts, (await book.ReadAsync<SiteIncident>(id)).State!.Parts);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Proposal_is_bounded_and_has_the_frequent_names()
    {
        await using var marten = await StoreAsync("keys", o => o.UseSystemTextJsonForSerialization(casing: Casing.SnakeCase));
        await LogAsync(marten);
        await using var session = marten.LightweightSession();
        session.Events.StartStream<SiteIncident>(s_logged with { Parts = Enumerable.Range(0, 2000).ToDictionary(i => $"a_{i}") });
        await session.SaveChangesAsync();

        await ImportAsync("keys");

        var members = (await ReadMapAsync())["members"]!.AsObject();
        Assert.Equal((500, true, true), (members.Count, members.ContainsKey("net_cost"), members.ContainsKey("post_code")));
        await FailsAsync("keys", ", and others");
    }

    /// <summary>Starts an incident, and adds further events.</summary>
    private static async Task<Guid> LogAsync(DocumentStore marten, string? tenant = null, Guid? id = null, object[]? then = null)
    {
        await using var session = tenant is null ? marten.LightweightSession() : marten.LightweightSession(tenant);
        var started = session.Events.StartStream<SiteIncident>(id ?? Guid.NewGuid(), [s_logged, .. then ?? []]);
        await session.SaveChangesAsync();
        return started.Id;
    }

    private async Task<string> ImportsAsync(string schema, string? option = null, string? value = null)
    {
        var (code, output, error) = await ImportAsync(schema, option, value);
        Assert.True(code == 0, output + error);
        return output;
    }

    private async Task<JsonObject> ReadMapAsync() => JsonNode.Parse(await File.ReadAllTextAsync(_folder["map"]))!.AsObject();

    private async Task EditMapAsync(string section, string json)
    {
        var map = await ReadMapAsync();
        map[section] = JsonNode.Parse(json);
        await File.WriteAllTextAsync(_folder["map"], map.ToJsonString());
    }

    private ValueTask<Book> OpenIncidentsAsync(PlacementRule? placement = null) => new DaybookBuilder().UseEmbedded(_folder["book"])
        .AddAggregate<SiteIncident>().AddAggregate<IncidentCase>().AddAggregate<PortedIncident>().AddEvent<IncidentClosed>()
        .UsePlacement(placement ?? PlacementRule.Spread).Configure(o => o.Partitions = 2).OpenAsync();
}
