using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Testing.Clusters;

/// <summary>Identifies one process of a simulation.</summary>
/// <param name="Node">The number of its node.</param>
/// <param name="Run">Counts the processes of that node.</param>
internal readonly record struct SimulatedAddress(int Node, int Run);

/// <summary>
/// Carries the frames of the real route between the processes of a simulation, and loses, doubles and delays some. Nobody is told that a
/// process has died or that a partition has moved.
/// </summary>
/// <param name="self">The sender's address.</param>
/// <param name="process">The process that sends.</param>
/// <param name="world">Knows the others.</param>
internal sealed class SimulatedNetwork(SimulatedAddress self, SimulatedProcess process, SimulatedWorld world)
    : ClusterNetwork(process, process.Time, NullLoggerFactory.Instance)
{
    public override bool HasOneOwner { get; } = world.Settings is { Forwards: true, IsSpread: false };

    public override bool ReachesOwner => HasOneOwner && OwnerOf(default) is not null;

    protected override bool RevokesLeases => world.Settings.RevokesLeases;

    public override IEnumerable<object> Candidates() => world.Nodes.Select(node => (object)node.Address);

    protected override Task SendAsync(object peer, byte[] frame)
    {
        var to = (SimulatedAddress)peer;
        var faults = world.Faults;
        var sent = world.Settings.TamperBetween(self, to, world.Settings.TamperWithFrame(frame));
        for (var copies = faults.Happens(faults.Lost) ? 0 : faults.Happens(faults.Doubled) ? 2 : 1; copies > 0; copies--)
            _ = CarryAsync(to, sent);
        return Task.CompletedTask;
    }

    private async Task CarryAsync(SimulatedAddress to, byte[] frame)
    {
        if (world.Faults.Happens(world.Faults.Delayed))
            await Task.Delay(world.Faults.Delay(), world.Scheduler.Time).ConfigureAwait(false);
        if (world.Nodes[to.Node] is var receiver && receiver.Address == to && world.Nodes[self.Node].Reaches(receiver))
            receiver.Run(node => node.Network!.Receive(self, frame));
    }
}
