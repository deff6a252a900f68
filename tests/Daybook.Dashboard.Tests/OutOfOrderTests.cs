using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Projections;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary>A build of an earlier release that lacks its declared order, as an operator sees and accepts it.</summary>
public sealed class OutOfOrderTests
{
    [Fact]
    public async Task Build_in_another_order_is_shown_until_the_tool_accepts_it()
    {
        using var folder = new TemporaryFolder();
        await BuildByCommandAsync(folder.Path);
        await ForgetCodeAsync(folder["read-models.db"]);
        await using var shop = await RunningShop.StartWithOperatorAsync(store: book => book.UseEmbedded(folder.Path));
        var projections = shop.Services.GetRequiredService<IProjections>();
        string[] place = ["levels", "--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];
        await Wait.UntilAsync(() => projections.Status.All(status => status is { State: ProjectionState.Running, Lag: 0 })
            && projections.Status.Any(status => status.IsOutOfOrder), "it runs");

        Assert.Equal(HealthStatus.Unhealthy, await HealthAsync());
        var halted = Assert.Single((await shop.GetAsync("api/overview")).GetProperty("halted").EnumerateArray());
        Assert.True(halted.GetProperty("isOutOfOrder").GetBoolean());
        var (code, output) = await ToolAsync(["projections", "status", .. place]);
        Assert.Matches("ByCommand +The build began before", output);
        Assert.Equal(1, code);

        Assert.Equal(0, (await ToolAsync(["projections", "accept", .. place, "--order"])).Code);

        Assert.Equal(HealthStatus.Healthy, await HealthAsync());

        async Task<HealthStatus> HealthAsync() =>
            (await shop.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["daybook-progress"].Status;
    }

    private static async Task BuildByCommandAsync(string folder)
    {
        await using var book = await new DaybookBuilder().UseEmbedded(folder).Configure(options => options.Partitions = 4)
            .AddHandlers(typeof(StockHandlers)).AddProjection<ByCommand, Level>().OpenAsync();
        await book.Projections.WaitForAsync("levels", await book.SendAsync(new Order("pen", 1), new CommandId(Guid.NewGuid())));
        var records = book.Storage.Value!.Coordinator;
        await records.DeleteAsync(BookKeys.Rules, (await records.ReadAsync(BookKeys.Rules))!.Version);
    }

    /// <summary>Earlier releases did not record which code has built a read model.</summary>
    private static async Task ForgetCodeAsync(string path)
    {
        await using var file = new SqliteConnection($"Data Source={path};Pooling=False");
        await file.OpenAsync();
        await using var drop = new SqliteCommand("DROP TABLE daybook_codes", file);
        await drop.ExecuteNonQueryAsync();
    }

    [Projection("levels")]
    private sealed class ByCommand() : Levels(new());
}
