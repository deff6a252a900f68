using Daybook.Servers.Debian;
using JasperFx.Events;
using JasperFx.MultiTenancy;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class MartenImportTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Tenants_find_their_data_with_the_written_mapping_and_can_be_listed_placed_and_deleted()
    {
        await using var marten = await StoreAsync("scopes", o => o.Events.TenancyStyle = TenancyStyle.Conjoined);
        var id = Guid.NewGuid();
        foreach (var tenant in new[] { "north", "south", null })
            await LogAsync(marten, tenant, id, [new IncidentNoted(tenant ?? "shared")]);

        await ImportAsync("scopes");
        var output = await ImportsAsync("scopes", "--placement", PlacementRule.ByTenant().ToString());

        Assert.Empty(WarningsIn(output));
        await using var book = await OpenIncidentsAsync(PlacementRule.ByTenant());
        Assert.Equal(["north"], (await book.ForTenant("north").ReadAsync<SiteIncident>(id)).State!.Notes);
        Assert.Equal(["north", "south"], (await book.Admin.ListTenantsAsync()).Select(tenant => tenant.Name).Order());
        var stored = await book.Streams.ReadAllAsync().Select(e => e.Recorded).FirstAsync(e => e.Stream.Tenant == "south");
        Assert.Equal(("south", "south"), (stored.Metadata.Tenant, stored.Metadata.Headers!["daybook.scope"]));
        await book.Admin.DeleteTenantAsync("north");
        Assert.Equal(4, await book.Streams.ReadAllAsync().CountAsync(e => e.Recorded.Stream.Category == "site-incident"));
        Assert.Equal(["south"], (await book.ForTenant("south").ReadAsync<SiteIncident>(id)).State!.Notes);
        Assert.Equal(["shared"], (await book.ReadAsync<SiteIncident>(id)).State!.Notes);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Tenant_with_an_invalid_name_needs_another_one()
    {
        await using var marten = await StoreAsync("names", o => o.Events.TenancyStyle = TenancyStyle.Conjoined);
        var id = await LogAsync(marten, "Acme Inc");
        await LogAsync(marten, "north");

        await ImportAsync("names");
        Assert.Equal("""{"Acme Inc":null}""", (await ReadMapAsync())["tenants"]!.ToJsonString());
        await FailsAsync("names", "no valid name in the book: 'Acme Inc'.");
        await EditMapAsync("tenants", """{ "Acme Inc": "north" }""");
        await FailsAsync("names", "would all be called 'north'");
        await EditMapAsync("tenants", """{ "Acme Inc": "acme" }""");
        await EditMapAsync("streams", """{ "site_incident": "site-incident/{id}{scope}" }""");
        await FailsAsync("names", "{scope} must come once, right after the first '/'");
        Assert.False(Directory.Exists(_folder["book"]));
        await EditMapAsync("streams", """{ "site_incident": "site-incident/{scope}@tenant:{id}" }""");
        await FailsAsync("names", "which is reserved for scopes");
        await EditMapAsync("streams", """{ "site_incident": "site-incident/{scope}{id}" }""");
        await ImportsAsync("names");

        await using var book = await OpenIncidentsAsync();
        var first = await book.ForTenant("acme").Streams.ReadAsync(StreamId.For("site-incident", id.ToString())).SingleAsync();
        Assert.Equal("acme", first.Metadata.Tenant);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Stream_that_several_tenants_have_appended_to_is_never_split()
    {
        await using var marten = await StoreAsync("common", o => o.Events.AppendMode = EventAppendMode.Rich);
        var id = await LogAsync(marten, "north", then: [new IncidentNoted("north")]);
        await using var session = marten.LightweightSession("south");
        session.Events.Append(id, new IncidentNoted("south"));
        await session.SaveChangesAsync();
        await ExecuteAsync("update common.mt_events set seq_id = 4 where version = 2");

        await ImportAsync("common");
        var written = (await ReadMapAsync())["streams"]!.ToJsonString();
        await EditMapAsync("streams", """{ "site_incident": "site-incident/{scope}{id}" }""");
        await FailsAsync("common", $"Several tenants have appended to stream '{id}'");
        await EditMapAsync("streams", written);

        Assert.Contains("ForTenant", Assert.Single(WarningsIn(await ImportsAsync("common"))), StringComparison.Ordinal);
        await using var book = await OpenIncidentsAsync();
        Assert.Equal(["north", "south"], (await book.ReadAsync<SiteIncident>(id)).State!.Notes);
    }

    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData("outside", "{tenant}/{id}", "north/", true)]
    [InlineData("inside", "@tenant:{tenant}/{id}", "@tenant:north/", false)]
    public async Task Mapping_without_scope_keeps_its_names_and_warns_of_tenants_outside_scopes(
        string schema, string key, string prefix, bool warns)
    {
        await using var marten = await StoreAsync(schema, o => o.Events.TenancyStyle = TenancyStyle.Conjoined);
        var id = await LogAsync(marten, "north");
        await ImportAsync(schema);
        await EditMapAsync("streams", $$"""{ "site_incident": "site-incident/{{key}}" }""");

        var warnings = WarningsIn(await ImportsAsync(schema));

        Assert.Equal(warns, warnings.Any(line => line.Contains("('north') outside any scope, so ForTenant", StringComparison.Ordinal)));
        await using var book = await OpenIncidentsAsync();
        var stored = (await book.Streams.ReadAllAsync().SingleAsync()).Recorded;
        Assert.Equal($"site-incident/{prefix}{id}", stored.Stream.Value);
        Assert.DoesNotContain("daybook.scope", stored.Metadata.Headers!.Keys); // it would change the checksums of a resumed import
    }
}
