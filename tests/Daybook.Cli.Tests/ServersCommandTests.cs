using System.Net;
using System.Net.Sockets;

namespace Daybook.Cli.Tests;

public sealed class ServersCommandTests
{
    [Theory]
    [InlineData(null, 0, "is in use")]
    [InlineData(70_000, 0, "from 1 to 65535")]
    [InlineData(0, 0, "must differ")]
    public async Task Unusable_port_is_reported_before_anything_starts(int? zooKeeper, int postgres, string expected)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        using var output = new StringWriter();
        string[] words =
            ["servers", "--zookeeper-port", $"{zooKeeper ?? ((IPEndPoint)other.LocalEndpoint).Port}", "--postgres-port", $"{postgres}"];

        Assert.Equal(2, await DaybookTool.RunAsync(words, _ => null, output, output));
        Assert.Contains(expected, output.ToString(), StringComparison.Ordinal);
        Assert.False(other.Pending());
    }
}
