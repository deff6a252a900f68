namespace Daybook.Testing.Clusters;

/// <summary>Breaks things at random times until it is stopped, and heals most of them after a while.</summary>
internal sealed class Nemesis(SimulatedWorld world, IReadOnlyList<SimulatedNode> nodes)
{
    private readonly Random _random = world.Scheduler.NewRandom();
    private readonly List<string> _log = [];
    private bool _isStopped;

    /// <summary>What went wrong and when, a line for each fault.</summary>
    public string Log => string.Concat(_log);

    /// <summary>The numbers of the faults that happened.</summary>
    public List<int> Faults { get; } = [];

    /// <summary>Breaks things in the background.</summary>
    /// <param name="every">The mean time between two faults; infinite for none.</param>
    /// <param name="occasion">Is awaited before the time to each fault starts to run; null to start it at once.</param>
    public async Task RunAsync(TimeSpan every, Func<Task>? occasion)
    {
        if (every == Timeout.InfiniteTimeSpan)
            return;
        if (world.Settings.LosesMessages && _random.Next(3) > 0)
            (world.Faults.Lost, world.Faults.Doubled, world.Faults.Delayed) = (0.03, 0.03, 0.1);
        var wanted = world.Settings.Faults;
        for (var number = 1; wanted is null || number <= wanted.DefaultIfEmpty().Max(); number++)
        {
            if (occasion is not null)
                await occasion().ConfigureAwait(false);
            await Task.Delay(every * 2 * _random.NextDouble(), world.Scheduler.Time).ConfigureAwait(false);
            if (_isStopped)
                return;
            var (node, duration, how) = (_random.Next(nodes.Count * 3), TimeSpan.FromMilliseconds(_random.Next(10, 8000)),
                _random.Next(world.Settings.IsSpread ? 12 : 8));
            if (wanted?.Contains(number) != false)
                _ = BreakAsync(number, node, duration, how);
        }
    }

    /// <summary>Breaks nothing more, and heals what is broken.</summary>
    public void Stop()
    {
        _isStopped = true;
        world.Faults.Stop();
        world.Ledgers.Slowest = TimeSpan.FromMilliseconds(5);
        foreach (var node in nodes)
            node.Heal();
    }

    /// <param name="number">Counts the faults.</param>
    /// <param name="node">Which node; one that there is not stands for the owner of the book, if it has one.</param>
    /// <param name="duration">After which it is healed.</param>
    /// <param name="how">The kind of fault.</param>
    private async Task BreakAsync(int number, int node, TimeSpan duration, int how)
    {
        if (node >= nodes.Count)
            node = nodes.ToList().FindIndex(one => one.OwnsBook) is var owner and >= 0 ? owner : node % nodes.Count;
        Faults.Add(number);
        if (world.Settings.HasLinks && _random.Next(3) > 0)
            BreakLink(node, duration *= 6); // often long enough for partitions to move
        else
            Break(node, duration, how);
        await Task.Delay(duration, world.Scheduler.Time).ConfigureAwait(false);
        if (_isStopped)
            return;
        world.Ledgers.Slowest = TimeSpan.FromMilliseconds(5);
        nodes[node].Heal();
    }

    private void BreakLink(int node, TimeSpan duration)
    {
        var target = _random.GetItems(Enum.GetValues<LinkTarget>(), 1)[0];
        var fault = nodes[node][target].Fault = _random.GetItems(Enum.GetValues<LinkFault>()[1..], 1)[0];
        Note(node, $"link to {target} broken ({fault})", duration);
    }

    private void Note(int node, string fault, TimeSpan duration) => _log.Add(
        $"  {Faults[^1]} at {world.Scheduler.Time.GetUtcNow():m:ss.fff}: node {node}, {fault}, for {duration.TotalSeconds:0.000} s\n");

    private void Break(int node, TimeSpan duration, int how)
    {
        Action fault = how switch
        {
            0 or 1 => nodes[node].Crash,
            2 => nodes[node].Freeze,
            3 => () => nodes[node].Cut(duration),
            4 => nodes[node].LoseLeases,
            5 => world.Ledgers.LoseOne,
            6 => () => world.Ledgers.Slowest = duration,
            7 => () => _ = nodes[node].StopAsync(),
            8 => () => nodes[node].ExpireUnnoticed(duration),
            _ => () => _ = nodes[node].GiveAwayAsync(new PartitionId(_random.Next(world.Partitions)), duration),
        };
        string[] names = ["crashed", "crashed", "frozen", "cut off", "lost its leases", "an append failed", "slow appends", "stopped",
            "lost its leases unnoticed", "gave a partition away"];
        Note(node, names[Math.Min(how, names.Length - 1)], duration);
        fault();
    }
}
