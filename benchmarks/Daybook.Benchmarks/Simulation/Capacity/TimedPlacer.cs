using Daybook.Scheduling;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Runs the real placement on a simulated silo, in the rhythm of a real one: once a second, and in quick rounds after the members
/// have changed.</summary>
internal sealed class TimedPlacer(SiloCluster cluster, TimedSilo self)
    : PartitionPlacer<TimedSilo>(self.Book.Node, self, self.Process, self.Process.Time)
{
    private const int QuickRounds = 10;

    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestPreparation = TimeSpan.FromSeconds(5);

    private readonly TimedSilo _self = self;
    private Promise<bool>? _pause;
    private int _quickRounds;

    /// <summary>Ends with the process.</summary>
    public async Task RunAsync()
    {
        await _self.Process.YieldAsync();
        while (true)
        {
            var pause = _pause = new Promise<bool>(_self.Process);
            await PlaceAsync([.. cluster.Members], CancellationToken.None);
            _self.Process.After(_quickRounds-- > 0 ? s_round / QuickRounds : s_round, () => pause.TrySetResult(true));
            await pause.Task;
        }
    }

    public void NoteMembers()
    {
        _quickRounds = QuickRounds;
        _pause?.TrySetResult(true);
    }

    protected override string AddressOf(TimedSilo node) => node.Address;

    protected override Task<byte[]> RequestStatusAsync(TimedSilo node)
    {
        cluster.Traffic?.StatusCalls += 1;
        return CallAsync(node, peer => Task.FromResult(peer.Report()));
    }

    protected override async Task<bool> PrepareAsync(TimedSilo node, PartitionId partition)
    {
        var following = CallAsync(node, peer => peer.FollowAsync(partition));
        return await Task.WhenAny(following, _self.Process.DelayAsync(s_longestPreparation, _self.Process.Time)) == following
            && await following;
    }

    /// <summary>A call to a killed silo never ends.</summary>
    private Task<T> CallAsync<T>(TimedSilo to, Func<TimedPlacer, Task<T>> call)
    {
        var response = new Promise<T>(_self.Process);
        _self.Network.Call(to, () => cluster.Watch(RespondAsync()));
        return response.Task;

        async Task RespondAsync()
        {
            var result = await call(to.Placer);
            to.Network.Call(_self, () => response.TrySetResult(result));
        }
    }
}
