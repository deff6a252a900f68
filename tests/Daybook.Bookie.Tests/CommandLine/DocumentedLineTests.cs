using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;

namespace Daybook.Bookie.Tests.CommandLine;

/// <summary>Runs the command lines of the page on the bookie, with a ZooKeeper, a port and a folder of the test.</summary>
[Integration]
public sealed class DocumentedLineTests : IDisposable
{
    private const string Start = "dotnet run --project src/Daybook.Bookie -- ";

    private readonly TemporaryFolder _folder = new();
    private readonly FreePorts _ports = new();

    public void Dispose()
    {
        _ports.Dispose();
        _folder.Dispose();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Bookie_of_the_page_serves_and_is_replaced()
    {
        await using var server = await ZooKeeperServer.StartAsync();
        var port = $"{_ports.Take()}";
        var lines = File.ReadLines(Checkout.PathOf("docs", "internals", "bookie.md"))
            .Where(line => line.StartsWith(Start, StringComparison.Ordinal))
            .Select(line => line[Start.Length..].Replace("127.0.0.1:2181", server.ConnectString, StringComparison.Ordinal)
                .Replace("data/bookie1", _folder["bookie1"], StringComparison.Ordinal)
                .Replace("3181", port, StringComparison.Ordinal).Split(' ')).ToList();
        Assert.Equal(2, lines.Count);

        await using (var bookie = ServerProcess.Start("dotnet", ["exec", typeof(BookieProgram).Assembly.Location, .. lines[0]]))
        {
            await bookie.ReadLineAsync($"bookie 127.0.0.1:{port} serves");
            bookie.Terminate();
            Assert.Equal(0, await bookie.WaitForExitAsync());
        }
        var replaced = await BookieProcess.RunAsync(lines[1]);
        Assert.True(replaced.ExitCode == 0, replaced.Error);
    }
}
