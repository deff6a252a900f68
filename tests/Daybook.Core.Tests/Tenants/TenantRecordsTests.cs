using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Tenants;

public sealed class TenantRecordsTests
{
    [Fact]
    public async Task Deletion_that_began_during_a_backup_starts_again_in_the_restored_book()
    {
        var records = new TenantRecords(new MemoryCoordinator());
        var closed = new TenantRecord(TenantRecord.NewestFormat, DateTimeOffset.UnixEpoch);
        await records.WriteAsync(closed with { Tenant = "earlier", Deletes = true }, default);
        var backup = new Dictionary<string, JsonElement> { ["tenants/earlier.deleted"] = JsonElement.Parse(closed.ToBytes()) };
        await records.WriteAsync(closed with { Tenant = "north", Deletes = true }, default);
        await records.WriteAsync(closed with { Tenant = "south" }, default);

        await records.AddNewDeletionsAsync(backup, default);

        Assert.Equal(["tenants/earlier.deleted", "tenants/north.deleted"], backup.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(TenantRecord.FirstStep, backup["tenants/north.deleted"].GetProperty("step").GetString());
        Assert.False(backup["tenants/earlier.deleted"].TryGetProperty("step", out _));
    }
}
