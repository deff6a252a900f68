using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>Runs the real placement of silos in a simulation. A process is a member for as long as it lives, whatever it can
/// reach.</summary>
internal sealed class SimulatedPlacer(SimulatedNode self, SimulatedProcess process, SimulatedWorld world)
    : PartitionPlacer<SimulatedAddress>(self.Node!, self.Address, process, process.Time)
{
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    /// <summary>Ends with the process.</summary>
    public async Task RunAsync()
    {
        var woken = new Promise<bool>(process);
        self.Node!.SuspectedChanged += () => woken.TrySetResult(true);
        while (true)
        {
            var round = process.DelayAsync(s_round, process.Time);
            await (world.Settings.RevokesLeases ? Task.WhenAny(round, woken.Task) : round).ConfigureAwait(false);
            woken = new Promise<bool>(process);
            await PlaceAsync([.. world.Nodes.Where(node => node.Book is not null).Select(node => node.Address)], default)
                .ConfigureAwait(false);
        }
    }

    protected override string AddressOf(SimulatedAddress node) => $"node {node.Node}";

    protected override Task<byte[]> RequestStatusAsync(SimulatedAddress node) => CallAsync(node, peer => Task.FromResult(peer.Report()));

    protected override async Task<bool> PrepareAsync(SimulatedAddress node, PartitionId partition)
    {
        var following = CallAsync(node, peer => peer.FollowAsync(partition));
        return await Task.WhenAny(following, process.DelayAsync(s_timeout, process.Time)).ConfigureAwait(false) == following
            && await following.ConfigureAwait(false);
    }

    /// <summary>A call that is lost never ends.</summary>
    private Task<T> CallAsync<T>(SimulatedAddress to, Func<SimulatedPlacer, Task<T>> call)
    {
        var (response, receiver) = (new Promise<T>(process), world.Nodes[to.Node]);
        if (receiver.Address == to && self.Reaches(receiver) && !world.Faults.Happens(world.Faults.Lost))
            receiver.Run(node => _ = RespondAsync());
        return response.Task;

        async Task RespondAsync()
        {
            if (await call(receiver.Placer!).ConfigureAwait(false) is var result && receiver.Reaches(self))
                response.TrySetResult(result);
        }
    }
}
