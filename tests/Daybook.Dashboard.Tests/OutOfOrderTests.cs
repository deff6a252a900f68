using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary>A build that has left the order, as an operator sees and accepts it.</summary>
public sealed class OutOfOrderTests
{
    [Fact]
    public async Task Build_that_has_left_the_order_is_shown_until_the_tool_accepts_it()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        var projections = shop.Services.GetRequiredService<IProjections>();
        string[] place = ["levels", "--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];
        await shop.SendAsync(new Order("ink", 13));
        for (var i = 0; i < 10; i++)
            await shop.SendAsync(new Order($"item{i}", 1));
        await Wait.UntilAsync(() => projections.Status.Any(status => status.HasLeftOrder), "other partitions have continued");
        shop.Superstition.IsHeld = false;
        projections.Retry("levels", projections.Status.Single(status => status.ParkedAt is not null).Partition);
        await Wait.UntilAsync(() => projections.Status.All(status => status is { State: ProjectionState.Running, Lag: 0 }), "it runs");

        Assert.Equal(HealthStatus.Unhealthy, await HealthAsync());
        var halted = Assert.Single((await shop.GetAsync("api/overview")).GetProperty("halted").EnumerateArray());
        Assert.True(halted.GetProperty("isOutOfOrder").GetBoolean());
        var (code, output) = await ToolAsync(["projections", "status", .. place]);
        Assert.Matches("ByRecord +It left the order", output);
        Assert.Equal(1, code);

        Assert.Equal(0, (await ToolAsync(["projections", "accept", .. place, "--order"])).Code);

        Assert.Equal(HealthStatus.Healthy, await HealthAsync());

        async Task<HealthStatus> HealthAsync() =>
            (await shop.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["daybook-progress"].Status;
    }
}
