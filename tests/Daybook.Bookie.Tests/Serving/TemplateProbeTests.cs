using System.Net;
using System.Net.Sockets;
using Daybook.Bookie.Tests.Probes;
using Daybook.Servers.Processes;
using Daybook.Testing.Faults;

namespace Daybook.Bookie.Tests.Serving;

/// <summary>Runs the command with which the silo template asks whether a bookie is ready.</summary>
public sealed class TemplateProbeTests
{
    [Theory, InlineData("compose.yaml"), InlineData("kubernetes/bookkeeper.yaml")]
    public async Task Bookie_that_serves_is_ready(string file)
    {
        await using var bookie = await TestBookie.StartAsync(new SimulatedFileSystem());

        await Wait.UntilAsync(() => PassesAsync(file, bookie.Port), "the probe passed");
    }

    /// <summary>Apache's bookie accepts connections and closes them until it has replayed its journal.</summary>
    [Theory, InlineData("compose.yaml"), InlineData("kubernetes/bookkeeper.yaml")]
    public async Task Bookie_whose_port_is_open_is_not_ready_before_it_responds(string file)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var passes = PassesAsync(file, ((IPEndPoint)listener.LocalEndpoint).Port);

        (await listener.AcceptSocketAsync().WaitAsync(Wait.Limit)).Dispose();

        Assert.False(await passes);
    }

    private static async Task<bool> PassesAsync(string file, int port)
    {
        var lines = Checkout.Read("src", "Daybook.Templates", "templates", "daybook-silo", file).Split('\n', StringSplitOptions.TrimEntries)
            .SkipWhile(line => !line.Contains("/dev/tcp/", StringComparison.Ordinal)).ToList();
        var script = string.Join('\n', lines[..(lines.FindIndex(line => !line.EndsWith("&&", StringComparison.Ordinal)) + 1)]);
        return (await Tool.RunAsync("bash", ["-c", script.Replace("/3181", $"/{port}", StringComparison.Ordinal)])).ExitCode == 0;
    }
}
