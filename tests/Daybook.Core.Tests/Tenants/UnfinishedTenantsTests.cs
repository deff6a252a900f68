using System.Text;
using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Tenants;

public sealed class UnfinishedTenantsTests
{
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Record_names_the_ordered_tenant_and_has_a_hash_of_the_others()
    {
        await FinishAsync("old");

        await UnfinishedTenants.AddAsync(_coordinator, "north", default);
        await CloseAsync("north");

        Assert.Equal(["north"], (await ReadAsync()).Names);
        Assert.Equal("""{"format":1,"names":["north"],"others":"50619893b414098d4604402123ea958edcca8b1f82d4fd39625a8c8db4149642"}""",
            Encoding.UTF8.GetString((await _coordinator.ReadAsync("feature-caches/offboarding"))!.Value.Span));
    }

    [Fact]
    public async Task Order_that_was_not_noted_makes_all_tenants_unfinished()
    {
        await FinishAsync("old");

        await CloseAsync("north");

        Assert.Equal(["north", "old"], (await ReadAsync()).Names);
    }

    [Theory]
    [InlineData("damaged")]
    [InlineData("""{"format":1}""")]
    [InlineData("""{"format":1,"names":[null],"others":"50619893b414098d4604402123ea958edcca8b1f82d4fd39625a8c8db4149642"}""")]
    [InlineData("""{"format":2,"names":[],"others":"50619893b414098d4604402123ea958edcca8b1f82d4fd39625a8c8db4149642"}""")]
    public async Task Unusable_record_makes_all_tenants_unfinished(string content)
    {
        await CloseAsync("old");
        await _coordinator.CreateAsync(UnfinishedTenants.Key, Encoding.UTF8.GetBytes(content));

        Assert.Equal(["old"], (await ReadAsync()).Names);
    }

    [Fact]
    public async Task Order_that_is_repeated_during_a_takeover_stays_unfinished()
    {
        await UnfinishedTenants.AddAsync(_coordinator, "north", default);
        await CloseAsync("north");
        var takeover = await ReadAsync();

        await UnfinishedTenants.AddAsync(_coordinator, "north", default);

        Assert.False(await takeover.TryReplaceAsync([], default));
        Assert.Equal(["north"], (await ReadAsync()).Names);
    }

    [Fact]
    public async Task Order_that_was_noted_before_a_takeover_cannot_be_recorded_after_it()
    {
        await FinishAsync("north");
        var records = new TenantRecords(_coordinator);
        var repeated = (await records.ReadAsync("north", default))! with { Step = TenantRecord.FirstStep };
        await UnfinishedTenants.AddAsync(_coordinator, "north", default);

        Assert.True(await (await ReadAsync()).ConfirmFinishedAsync("north", default));

        var error = await Assert.ThrowsAsync<DaybookException>(() => records.WriteAsync(repeated, default).AsTask());
        Assert.Equal(ErrorCode.VersionMismatch, error.Code);
    }

    [Fact]
    public void Order_that_the_previous_owner_recorded_late_is_finished_for_its_caller() => ClubBook.Run(async club =>
    {
        var late = new TenantRecord(TenantRecord.NewestFormat, club.Now) { Tenant = "north", Step = TenantRecord.FirstStep };
        await new TenantRecords(club.Records).WriteAsync(late, default);

        var waiting = club.Book.Admin.OrderAsync(Core.Features.TenantOrder.Wait, "north", default).AsTask();
        await club.PassAsync(60);

        Assert.Equal(TenantState.Suspended, (await club.Book.Admin.GetTenantAsync("north")).State);
        await waiting;
    });

    [Fact]
    public async Task More_names_than_fit_into_the_record_are_not_lost()
    {
        for (var i = 0; i < 1000; i++)
            await CloseAsync($"{i:D64}");

        await UnfinishedTenants.AddAsync(_coordinator, "north", default);
        await CloseAsync("north");

        Assert.Equal(1001, (await ReadAsync()).Names.Count);
    }

    private ValueTask<UnfinishedTenants> ReadAsync() => UnfinishedTenants.ReadAsync(_coordinator, default);

    private async Task CloseAsync(string tenant) => await new TenantRecords(_coordinator)
        .WriteAsync(new(TenantRecord.NewestFormat, DateTimeOffset.UnixEpoch) { Tenant = tenant, Deletes = true }, default);

    private async Task FinishAsync(string tenant)
    {
        await CloseAsync(tenant);
        Assert.True(await (await ReadAsync()).TryReplaceAsync([], default));
    }
}
