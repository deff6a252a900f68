using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests;

public sealed class DurationWarningTests
{
    [Theory]
    [InlineData("24:00:00", "reads as 24 days. Write '1.00:00:00' if you mean hours, or '24.00:00:00' for days")]
    [InlineData("168:00:00", "reads as 168 days. Write '7.00:00:00' if you mean hours")]
    [InlineData("23:59:59", null)]
    [InlineData("1.00:00:00", null)]
    [InlineData("24:00:00:00", null)]
    public async Task Setting_that_looks_like_hours_but_means_days_is_logged_once(string value, string? expected)
    {
        var (builder, log) = (Host.CreateEmptyApplicationBuilder(null), new LogLines());
        builder.Logging.AddProvider(log);
        builder.Configuration["Tiers:OffloadAfter"] = value;
        builder.AddDaybook(book => book.UseMemory()).AddDaybook("second", book => book.UseMemory());
        using var host = builder.Build();

        await host.StartAsync();
        await host.StopAsync();

        var warnings = log.Lines.Where(line => line.Contains("Tiers:OffloadAfter", StringComparison.Ordinal)).ToList();
        Assert.Equal(expected is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, line => Assert.Contains(expected!, line, StringComparison.Ordinal));
    }
}
