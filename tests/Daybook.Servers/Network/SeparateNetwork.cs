using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Network;

/// <summary>
/// A network for programs that a test starts, as if they ran on another machine: one cable joins it with this one, and the test can pull
/// it. No connection is closed then; packets do not arrive. Needs Linux and root.
/// </summary>
public sealed class SeparateNetwork : IAsyncDisposable
{
    private static int s_last;

    private readonly string _name = $"db{Environment.ProcessId}-{Interlocked.Increment(ref s_last)}"; // at most 15 letters
    private readonly string _subnet = $"10.{Random.Shared.Next(64, 128)}.{Random.Shared.Next(256)}";

    private SeparateNetwork()
    {
    }

    /// <summary>The address of this machine, as seen from there.</summary>
    public string Here => $"{_subnet}.1";

    /// <summary>The address of the programs there.</summary>
    public string There => $"{_subnet}.2";

    /// <summary>Makes a network.</summary>
    /// <exception cref="MissingToolException">This process may not.</exception>
    public static async Task<SeparateNetwork> CreateAsync()
    {
        await DebianTool.RequireAsync("ip", "iproute2");
        var network = new SeparateNetwork();
        try
        {
            await IpAsync($"netns add {network._name}");
            await IpAsync($"link add {network._name} type veth peer name eth0 netns {network._name}");
            await IpAsync($"address add {network.Here}/24 dev {network._name}");
            await IpAsync($"-n {network._name} address add {network.There}/24 dev eth0");
            await IpAsync($"-n {network._name} link set lo up");
            await IpAsync($"-n {network._name} link set eth0 up");
            await network.PlugAsync();
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="ServerProcess.Start"/>
    public ServerProcess Start(string program, IReadOnlyList<string> args) =>
        ServerProcess.Start("ip", ["netns", "exec", _name, program, .. args]);

    /// <summary>Pulls the cable.</summary>
    public Task PullAsync() => IpAsync($"link set {_name} down");

    /// <summary>Plugs the cable in again.</summary>
    public Task PlugAsync() => IpAsync($"link set {_name} up");

    /// <summary>Has a firewall there drop the TCP packets from or to some ports.</summary>
    /// <param name="ports">The ports, on either side.</param>
    /// <param name="directions"><c>input</c>, <c>output</c> or both, as seen from there.</param>
    public async Task DropAsync(IEnumerable<int> ports, IEnumerable<string> directions)
    {
        await DebianTool.RequireAsync("nft", "nftables");
        var set = $"{{ {string.Join(',', ports)} }}";
        var chains = directions.Select(hook => $"add chain ip faults {hook} {{ type filter hook {hook} priority 0 ; }} ; " +
            $"add rule ip faults {hook} tcp sport {set} drop ; add rule ip faults {hook} tcp dport {set} drop");
        await IpAsync($"netns exec {_name} nft add table ip faults ; {string.Join(" ; ", chains)}");
    }

    /// <summary>Undoes <see cref="DropAsync"/>.</summary>
    public Task PassAllAsync() => IpAsync($"netns exec {_name} nft delete table ip faults");

    /// <summary>Removes the network. Its programs should have ended.</summary>
    public async ValueTask DisposeAsync() => await Tool.RunAsync("ip", ["netns", "delete", _name]);

    private static async Task IpAsync(string command)
    {
        var run = await Tool.RunAsync("ip", command.Split(' '));
        if (run.ExitCode != 0)
            throw MissingToolException.Create($"This process may not make networks: 'ip {command}' failed: {run.Error.Trim()}");
    }
}
