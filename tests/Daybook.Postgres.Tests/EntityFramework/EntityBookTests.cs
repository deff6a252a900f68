using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Projections;
using Daybook.Servers;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Postgres.Tests.EntityFramework;

/// <summary>An application as docs/build/ef-core.md sets it up.</summary>
public sealed class EntityBookTests
{
    [Fact]
    public async Task Application_reads_what_its_book_projects_also_after_a_restart()
    {
        using var folder = new TemporaryFolder();
        foreach (var (day, total) in new[] { (1, "ann|2"), (2, "ann|4") })
        {
            using var host = Build(folder.Path);
            await host.StartAsync();
            var accepted = (Outcome.Accepted)await host.Services.GetRequiredService<IDaybook>().SendAsync(new Buy("basket", "ann", 2m),
                CommandId.From("day", $"{day}"));
            await host.Services.GetRequiredService<IProjections>().WaitForAsync("customers", accepted.Position).AsTask()
                .WaitAsync(TimeSpan.FromSeconds(60));
            await using (var shop = await host.Services.GetRequiredService<IDbContextFactory<Shop>>().CreateDbContextAsync())
                Assert.Equal(total, await shop.SpentAsync());
            await host.StopAsync();
        }
        SqliteConnection.ClearAllPools();
    }

    [Fact]
    public async Task Book_without_a_database_for_read_models_names_what_to_choose()
    {
        var builder = new DaybookBuilder().UseMemory().AddEntityProjection<CustomerProjection>();
        await using var services = new ServiceCollection().AddDbContextFactory<Shop>(o => o.UseSqlite()).BuildServiceProvider();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => builder.OpenAsync(services).AsTask());
        Assert.Contains("UseEmbedded", refused.Message, StringComparison.Ordinal);
    }

    private static IHost Build(string folder)
    {
        var host = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = Environments.Development });
        host.Services.AddDbContextFactory<Shop>(o => o.UseSqlite($"Data Source={folder}/read-models.db"));
        host.AddDaybook(book => book.UseEmbedded(folder).AddHandlers(typeof(ShopHandlers)).AddEntityProjection<CustomerProjection>());
        return host.Build();
    }
}

public sealed record Buy(string Basket, string Customer, decimal Total);

public sealed record Basket(decimal Total)
{
    public static Basket Create(Bought e) => new(e.Total);

    public Basket Apply(Bought e) => new(Total + e.Total);
}

public static class ShopHandlers
{
    public static Decision Handle(Buy c, Basket? basket) => Decision.Emit(new Bought(c.Customer, c.Total));
}
