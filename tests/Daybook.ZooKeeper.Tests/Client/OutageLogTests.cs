using Daybook.Servers;
using Daybook.Servers.Processes;
using Daybook.Testing.Time;
using Daybook.ZooKeeper.Sessions;

namespace Daybook.ZooKeeper.Tests.Client;

public sealed class OutageLogTests : IDisposable
{
    private readonly LogLines _lines = new();

    private IEnumerable<string> Shown => _lines.Lines.Where(line => !line.StartsWith("Debug", StringComparison.Ordinal));

    [Fact]
    public void Outage_is_logged_when_it_starts_once_a_minute_and_when_it_ends()
    {
        var time = new ManualTime();
        var log = new SessionLog(new ZooKeeperOptions("a,b") { Logging = _lines, Time = time });
        log.Refused("b", "refused", areAllTried: false);
        Assert.Empty(Shown);
        log.Lost(1, "a", "reset");
        for (var second = 0; second < 90; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            log.Refused("b", "refused", areAllTried: true);
        }
        log.Established(2, ZooKeeperState.Connected, "a", TimeSpan.FromSeconds(10));

        Assert.Equal(
        [
            "Warning: Session 1 lost its server a: reset",
            "Warning: ZooKeeper at a,b has been unreachable for 00:01:00. Last attempt, on b: refused",
            "Information: ZooKeeper at a,b is reachable again after 00:01:30",
            "Information: Session 2 is Connected on a, timeout 00:00:10",
        ], Shown);
    }

    [Fact]
    public async Task Keeper_that_gets_no_session_warns_once_for_all_its_attempts()
    {
        using var ports = new FreePorts();
        await using var keeper = new SessionKeeper(
            new ZooKeeperOptions($"127.0.0.1:{ports.Take()}") { Logging = _lines, ConnectTimeout = TimeSpan.FromMilliseconds(100) });
        for (var attempt = 0; attempt < 2; attempt++)
            await Assert.ThrowsAsync<ZooKeeperException>(async () => await keeper.GetAsync());

        Assert.Contains("has been unreachable", Assert.Single(Shown), StringComparison.Ordinal);
    }

    public void Dispose() => _lines.Dispose();
}
