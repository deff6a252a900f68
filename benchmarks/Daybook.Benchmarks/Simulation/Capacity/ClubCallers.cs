namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Sends the commands of the <see cref="Club"/> from inside the silos, as an application's endpoints do.</summary>
/// <param name="cluster">The silos.</param>
/// <param name="accounts">Among how many accounts the commands choose, uniformly.</param>
internal sealed class ClubCallers(SiloCluster cluster, int accounts)
{
    private const int RequestsTogether = 1000;

    private static readonly TimeSpan s_longestCatchUp = TimeSpan.FromMinutes(1);

    private readonly Random _random = cluster.Scheduler.NewRandom();
    private int _created;

    /// <summary>The options of a command whose reply waits for no read model.</summary>
    public static CommandOptions Unwaited { get; } = new() { WaitFor = [] };

    /// <summary>Half are deposits, 30 % transfers, 10 % new accounts, and 5 % each new members and holds.</summary>
    public ClubCommand NextKind() => _random.Next(20) switch
    {
        < 10 => ClubCommand.Deposit,
        < 16 => ClubCommand.Transfer,
        < 18 => ClubCommand.Open,
        18 => ClubCommand.Join,
        _ => ClubCommand.Hold,
    };

    public Task OpenAccountsAsync() =>
        ForEachAccountAsync((silo, name) => AcceptedAsync(SendAsync(silo, ClubCommand.Open, name, "", Unwaited)));

    /// <summary>Sends a command for random aggregates, and continues in the silo.</summary>
    public Task<Outcome> SendAsync(TimedSilo silo, ClubCommand kind, CommandOptions? options = null)
    {
        var (key, other) = NextKeys(kind);
        return SendAsync(silo, kind, key, other, options);
    }

    /// <summary>Sends a command whose reply does not wait, and then queries a balance. Throws if that lacks the command.</summary>
    public async Task<Outcome> SendAndQueryAsync(TimedSilo silo, ClubCommand kind)
    {
        var (key, other) = NextKeys(kind);
        var outcome = await SendAsync(silo, kind, key, other, Unwaited);
        var shown = await Club.ShownVersionAsync(silo.Book, kind == ClubCommand.Join ? other : key);
        if (kind is not (ClubCommand.Join or ClubCommand.Hold) && outcome is Outcome.Accepted accepted && shown < accepted.Version.Value)
            throw new InvalidOperationException($"A query showed version {shown} of {key} after {accepted}.");
        return outcome;
    }

    /// <summary>Queries a random balance from inside a silo.</summary>
    public async Task QueryAsync(TimedSilo silo)
    {
        await silo.Process.YieldAsync();
        await Club.ShownVersionAsync(silo.Book, NameOf(_random.Next(accounts)));
    }

    /// <summary>Starts commands at a fixed rate, on the living silos in turn, and does not wait for their responses.</summary>
    public async Task<List<T>> StartAsync<T>(int perSecond, TimeSpan duration, Func<TimedSilo, T> send)
    {
        var started = new List<T>();
        var silos = cluster.Members.Where(silo => !silo.Process.IsKilled).ToArray();
        while (started.Count < perSecond * duration.TotalSeconds)
        {
            started.Add(send(silos[started.Count % silos.Length]));
            await cluster.DelayAsync(TimeSpan.FromSeconds(1.0 / perSecond));
        }
        return started;
    }

    /// <summary>Throws unless the read model reaches the balance of every account. Call it when nothing is sent any more.</summary>
    public Task AuditAsync() => ForEachAccountAsync(async (silo, name) =>
    {
        for (var start = cluster.Time.GetTimestamp(); !await Club.ShowsBalanceAsync(silo.Book, name);)
        {
            if (cluster.Time.GetElapsedTime(start) > s_longestCatchUp)
                throw new InvalidOperationException($"The read model does not have the balance of {name}.");
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }
    });

    /// <summary>Throws unless the command is accepted.</summary>
    public static async Task AcceptedAsync(Task<Outcome> sending)
    {
        if (await sending is not Outcome.Accepted and var outcome)
            throw new InvalidOperationException($"A command was not accepted: {outcome}");
    }

    private static string NameOf(int account) => $"account-{account}";

    private (string Key, string Other) NextKeys(ClubCommand kind)
    {
        var first = _random.Next(accounts);
        var second = (first + _random.Next(1, accounts)) % accounts;
        return (kind is ClubCommand.Open or ClubCommand.Join ? $"new-{++_created}" : NameOf(first), NameOf(second));
    }

    private async Task<Outcome> SendAsync(TimedSilo silo, ClubCommand kind, string key, string other, CommandOptions? options)
    {
        await silo.Process.YieldAsync();
        return await Club.SendAsync(silo.Book, kind, key, other, SimulatedBank.NewId(_random), options);
    }

    private async Task ForEachAccountAsync(Func<TimedSilo, string, Task> request)
    {
        foreach (var some in Enumerable.Range(0, accounts).Chunk(RequestsTogether))
            await Task.WhenAll(some.Select(account => request(cluster.Members[account % cluster.Members.Count], NameOf(account))));
        await cluster.Scheduler.YieldAsync();
    }
}
