using Daybook.Marten;
using Daybook.Servers.Debian;
using JasperFx.Events.Projections;
using JasperFx.MultiTenancy;
using Marten;
using Weasel.Core;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class MartenImportTests
{
    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData("inline", ProjectionLifecycle.Inline, false)]
    [InlineData("soft", ProjectionLifecycle.Inline, true)]
    [InlineData("live", ProjectionLifecycle.Live, false)]
    public async Task Comparison_finds_deleted_and_missing_aggregates_of_each_tenant(
        string schema, ProjectionLifecycle lifecycle, bool softDeletes)
    {
        await using var marten = await StoreAsync(schema, options =>
        {
            options.Events.TenancyStyle = TenancyStyle.Conjoined;
            options.Policies.AllDocumentsAreMultiTenanted();
            options.Projections.Add(new SiteIncidentProjection(), lifecycle);
            if (softDeletes)
                options.Schema.For<SiteIncident>().SoftDeleted();
        });
        var id = await LogAsync(marten, "north", then: [new IncidentNoted("north")]);
        await LogAsync(marten, tenant: null, id);
        await LogAsync(marten, "south", id);
        await using var session = marten.LightweightSession("south");
        session.Events.Append(id, new IncidentClosed());
        session.Events.StartStream<MartenWallet>(new WalletOpened("amy", s_day));
        await session.SaveChangesAsync();
        await ImportAsync(schema);
        await ImportsAsync(schema);
        await LogAsync(marten, "west", id);
        await using var book = await OpenIncidentsAsync();

        var result = await book.CompareWithMartenAsync<SiteIncident>(marten);

        Assert.Equal([("south", MartenDifferenceKind.Deleted), ("west", MartenDifferenceKind.Missing)],
            result.Differences.Select(each => (each.Tenant, each.Kind)));
        Assert.Equal((4, 2), (result.Streams, result.Different));
        Assert.Contains($"Deleted '{id}' of tenant 'south': ", result.ToString(), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Comparison_names_the_members_that_a_wrong_mapping_changes_and_lists_a_bounded_number()
    {
        await using var marten = await StoreAsync("wrong", options =>
        {
            options.UseSystemTextJsonForSerialization(casing: Casing.SnakeCase);
            options.Projections.Add(new SiteIncidentProjection(), ProjectionLifecycle.Inline);
        });
        await using var session = marten.LightweightSession();
        for (var i = 0; i < 101; i++)
            session.Events.StartStream(Guid.NewGuid(), s_logged);
        await session.SaveChangesAsync();
        await ImportAsync("wrong");
        await EditMapAsync("streams", """{ "": "site-incident/{id}", "site_incident": "site-incident/{id}" }""");
        await EditMapAsync("members", """{ "net_cost": "net_cost" }""");
        await EditMapAsync("otherMembers", "\"camelCase\"");
        await ImportsAsync("wrong");
        await using var book = await OpenIncidentsAsync();

        var result = await book.CompareWithMartenAsync<SiteIncident>(marten);

        Assert.Equal((101, 101, 100), (result.Streams, result.Different, result.Differences.Count));
        Assert.Equal(
            "parts.spare_wheel is 2 in Marten, and null in the book; parts.spareWheel is null in Marten, and 2 in the book; " +
            "net_cost is 1.50 in Marten, and 0 in the book", result.Differences[0].Detail);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Comparison_with_another_class_and_other_keys_reports_streams_that_do_not_fold()
    {
        await using var marten = await StoreAsync("other", o => o.Projections.Add(new SiteIncidentProjection(), ProjectionLifecycle.Live));
        await LogAsync(marten, then: [new IncidentNoted("b"), new IncidentNoted("a")]);
        var repeated = await LogAsync(marten, then: [new IncidentNoted("a"), new IncidentNoted("a")]);
        var broken = await LogAsync(marten, then: [new IncidentNoted("")]);
        await using var session = marten.LightweightSession();
        session.Events.ArchiveStream(await LogAsync(marten));
        await session.SaveChangesAsync();
        await ImportAsync("other");
        await EditMapAsync("streams", """{ "site_incident": "case/old-{id}" }""");
        await ImportsAsync("other");
        await using var book = await OpenIncidentsAsync();

        var result = await book.CompareWithMartenAsync<IncidentCase, SiteIncident>(marten, (tenant, id) => (tenant, $"old-{id}"));
        var unrelated = await book.CompareWithMartenAsync<IncidentCase, MartenWallet>(marten, (tenant, id) => (tenant, $"old-{id}"));
        var unlocated = await book.CompareWithMartenAsync<IncidentCase, SiteIncident>(marten);

        Assert.Equal((4, 1), (result.Streams, result.Archived));
        Assert.Equal([(broken.ToString(), MartenDifferenceKind.NotFolded), (repeated.ToString(), MartenDifferenceKind.Different)],
            result.Differences.OrderBy(each => each.Kind).Select(each => (each.Id, each.Kind)));
        Assert.Contains("The note is empty.", result.ToString(), StringComparison.Ordinal);
        Assert.Equal(3, unrelated.Different);
        Assert.Equal(4, unlocated.Differences.Count(each => each.Kind == MartenDifferenceKind.Missing));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Comparison_accepts_the_times_and_versions_of_inline_snapshots()
    {
        await using var marten = await StoreAsync("stamped", o => o.Projections.Snapshot<StampedIncident>(SnapshotLifecycle.Inline));
        for (var i = 0; i < 5; i++)
        {
            await using var session = marten.LightweightSession();
            var id = session.Events.StartStream<StampedIncident>(s_logged).Id;
            await session.SaveChangesAsync();
            session.Events.Append(id, new IncidentNoted("late"));
            await session.SaveChangesAsync();
        }
        await ImportAsync("stamped");
        await ImportsAsync("stamped");
        await using var book = await OpenIncidentsAsync();

        var result = await book.CompareWithMartenAsync<PortedIncident, StampedIncident>(marten);

        Assert.Empty(result.Differences);
        Assert.Equal(5, result.Streams);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Comparison_that_cannot_begin_throws()
    {
        await using var empty = await StoreAsync("unused", _ => { });
        await using var absent = DocumentStore.For($"{(await postgres.StartedAsync()).ConnectionString};Database=absent");
        await using var book = await OpenIncidentsAsync();

        async Task<ErrorCode> CodeAsync(Task comparing) => (await Assert.ThrowsAsync<DaybookException>(() => comparing)).Code;

        Assert.Equal(ErrorCode.UnknownType, await CodeAsync(book.CompareWithMartenAsync<Wallet>(empty)));
        Assert.Equal(ErrorCode.InvalidArgument, await CodeAsync(book.CompareWithMartenAsync<SiteIncident>(empty)));
        Assert.Equal(ErrorCode.InvalidArgument, await CodeAsync(book.ForTenant("north").CompareWithMartenAsync<SiteIncident>(absent)));
        Assert.Equal(ErrorCode.Unavailable, await CodeAsync(book.CompareWithMartenAsync<SiteIncident>(absent)));
    }
}
