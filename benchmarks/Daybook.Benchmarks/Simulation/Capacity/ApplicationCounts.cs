using Daybook.Benchmarks.Silos;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>What the <see cref="Club"/> costs a cluster in messages, writes and stalls. Work takes no time, so only a change of the code
/// can change a count.</summary>
internal sealed record ApplicationCounts
{
    private const int LoneDeposits = 5;
    private const int LoneQueries = 5;
    private const int CommandsPerSecond = 50;
    private const int CreationsPerSecond = 40;

    /// <summary>Lets the checkpoints of earlier commands be written, so that they are not counted for later ones.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_betweenLoneDeposits = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_slow = TimeSpan.FromSeconds(1);

    public required double IdleFramesPerMinute { get; init; }

    public required double IdleLettersPerMinute { get; init; }

    public required IReadOnlyDictionary<string, double> IdleLettersByKind { get; init; }

    public required double IdleStatusCallsPerMinute { get; init; }

    /// <summary>The letters that a deposit in an idle book causes until all consumers have it.</summary>
    public required double LoneLetters { get; init; }

    public required IReadOnlyDictionary<string, double> LoneLettersByKind { get; init; }

    public required double LoneCoordinatorWrites { get; init; }

    /// <summary>The letters that a current query causes in an idle book.</summary>
    public required double LoneQueryLetters { get; init; }

    /// <summary>The writes a second under a light load of all kinds of commands, by the first segment of their keys.</summary>
    public required IReadOnlyDictionary<string, double> CoordinatorWritesPerSecond { get; init; }

    /// <summary>While one silo is dead, the share of the commands that create one aggregate and fail or take over a second.</summary>
    public required double SlowCreations { get; init; }

    /// <summary>How many partitions change their owner when a new silo replaces the dead one.</summary>
    public required int MovedAtJoin { get; init; }

    /// <summary>Counts for <see cref="BenchmarkArguments.Seconds"/> of simulated time when idle, and as long under load.</summary>
    public static ApplicationCounts Measure(BenchmarkArguments arguments) => SiloCluster.Run(arguments, async (cluster, callers) =>
    {
        var period = TimeSpan.FromSeconds(arguments.Seconds);
        await cluster.DelayAsync(s_quiet);
        var idle = await cluster.CountAsync(() => cluster.DelayAsync(period));
        var lone = await cluster.CountAsync(() => SendLoneDepositsAsync(cluster, callers));
        var loaded = await cluster.CountAsync(() => SendLoadAsync(callers, period));
        var idleShareOfLone = s_betweenLoneDeposits / period;
        return new ApplicationCounts
        {
            IdleFramesPerMinute = idle.Frames / period.TotalMinutes,
            IdleLettersPerMinute = idle.Letters / period.TotalMinutes,
            IdleLettersByKind = idle.LettersByKind.ToDictionary(each => each.Key, each => each.Value / period.TotalMinutes),
            IdleStatusCallsPerMinute = idle.StatusCalls / period.TotalMinutes,
            LoneLetters = ((double)lone.Letters / LoneDeposits) - (idle.Letters * idleShareOfLone),
            LoneLettersByKind = lone.LettersByKind.ToDictionary(each => each.Key,
                each => ((double)each.Value / LoneDeposits) - (idle.LettersByKind.GetValueOrDefault(each.Key) * idleShareOfLone)),
            LoneCoordinatorWrites =
                ((double)lone.CoordinatorWrites.Values.Sum() / LoneDeposits) - (idle.CoordinatorWrites.Values.Sum() * idleShareOfLone),
            CoordinatorWritesPerSecond = loaded.CoordinatorWrites.ToDictionary(each => each.Key, each => each.Value / period.TotalSeconds),
            LoneQueryLetters = await CountLoneQueryAsync(cluster, callers),
            SlowCreations = await KillAsync(cluster, callers),
            MovedAtJoin = await JoinAsync(cluster),
        };
    });

    /// <summary>Measures only <see cref="SlowCreations"/>.</summary>
    public static double MeasureSlowCreations(BenchmarkArguments arguments) => SiloCluster.Run(arguments, KillAsync);

    /// <summary>Measures only <see cref="LoneQueryLetters"/>.</summary>
    public static double MeasureLoneQuery(BenchmarkArguments arguments) => SiloCluster.Run(arguments, CountLoneQueryAsync);

    /// <summary>Compares two quiet periods, of which the second has queries from several silos.</summary>
    private static async Task<double> CountLoneQueryAsync(SiloCluster cluster, ClubCallers callers)
    {
        await cluster.DelayAsync(s_quiet);
        var idle = await cluster.CountAsync(() => cluster.DelayAsync(s_quiet));
        var queried = await cluster.CountAsync(async () =>
        {
            for (var i = 0; i < LoneQueries; i++)
            {
                var query = callers.QueryAsync(cluster.Members[i % cluster.Members.Count]);
                await Task.WhenAll(query, cluster.DelayAsync(s_quiet / LoneQueries));
            }
        });
        return (double)(queried.Letters - idle.Letters) / LoneQueries;
    }

    private static async Task SendLoneDepositsAsync(SiloCluster cluster, ClubCallers callers)
    {
        for (var i = 0; i < LoneDeposits; i++)
        {
            var deposit = callers.SendAsync(cluster.Members[i % cluster.Members.Count], ClubCommand.Deposit);
            await Task.WhenAll(ClubCallers.AcceptedAsync(deposit), cluster.DelayAsync(s_betweenLoneDeposits));
        }
    }

    private static async Task SendLoadAsync(ClubCallers callers, TimeSpan period)
    {
        var commands = await callers.StartAsync(CommandsPerSecond, period, silo => callers.SendAsync(silo, callers.NextKind()));
        await Task.WhenAll(commands.Select(ClubCallers.AcceptedAsync));
    }

    /// <summary>Kills the silo with the most partitions. Commands stop a second before its session expires, because later ones would not
    /// be slow even if they waited for it.</summary>
    private static async Task<double> KillAsync(SiloCluster cluster, ClubCallers callers)
    {
        await cluster.DelayAsync(s_slow);
        var victim = cluster.Owners().CountBy(owner => owner!).MaxBy(each => each.Value).Key;
        victim.Process.Kill();
        var creations = await callers.StartAsync(CreationsPerSecond, SiloProgram.SessionTimeout - s_slow, IsSlowAsync);
        await cluster.DelayAsync(s_slow);
        await cluster.RemoveAsync(victim);
        return (await Task.WhenAll(creations)).Average(isSlow => isSlow ? 1 : 0);

        async Task<bool> IsSlowAsync(TimedSilo silo)
        {
            var start = cluster.Time.GetTimestamp();
            try
            {
                var outcome = await callers.SendAsync(silo, ClubCommand.Open, ClubCallers.Unwaited);
                return outcome is not Outcome.Accepted || cluster.Time.GetElapsedTime(start) > s_slow;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                return true;
            }
        }
    }

    private static async Task<int> JoinAsync(SiloCluster cluster)
    {
        var before = cluster.Owners();
        await cluster.AddAsync(1);
        return before.Zip(cluster.Owners()).Count(owners => owners.First != owners.Second);
    }
}
