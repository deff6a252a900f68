using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting.Tests;

public sealed class SettingCheckTests
{
    [Theory]
    [InlineData("Partitons", "4", "Did you mean Daybook:Partitions?")]
    [InlineData("Replica:Port", "1", "Daybook:Replicas:Port?")]
    [InlineData("RequestTimeout", "00:00:20", "Configuration.Bind(\"Daybook\", options)")]
    [InlineData("CommandRetention", "48:00:00", "Write '2.00:00:00' if you mean hours")]
    public async Task Misspelled_unbound_or_ambiguous_setting_fails_the_start(string key, string value, string advice)
    {
        using var host = HostWith(key, value, binds: key == "CommandRetention");

        var refused = await Assert.ThrowsAsync<DaybookException>(() => host.StartAsync());

        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("partitions", "4", true)]
    [InlineData("RequestTimeout", "00:00:15", false)]
    [InlineData("Folder", "data", false)]
    public async Task Bound_default_or_foreign_setting_is_accepted(string key, string value, bool binds)
    {
        using var host = HostWith(key, value, binds);

        Assert.Null(await Record.ExceptionAsync(() => host.StartAsync()));

        await host.StopAsync();
    }

    private static IHost HostWith(string key, string value, bool binds)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration[$"Daybook:{key}"] = value;
        builder.AddDaybook(book => book.UseMemory().Configure(options => builder.Configuration.Bind(binds ? "Daybook" : "Other", options)));
        return builder.Build();
    }
}
