namespace Daybook.Testing.Tests.Lives;

/// <summary>What can happen to a book. <see cref="Operator"/> carries each one out.</summary>
internal enum Operation
{
    Work,
    Wait,
    Retry,
    Outage,
    ReplayDeadLetters,
    Forget,
    Restart,
    Crash,
    CrashLoop,
    Takeover,
    Deploy,
    LoseSink,
    RollBackSink,
    AcceptGaps,
    Backup,
    Restore,
    RestoreAtTime,
    Clone,
    Promote,
    Repartition,
    Truncate,
    TruncateWithoutHandlers,
    Expire,
    Offload,
    LoseBrokerTail,
    FinalizeUpgrade,
    Import,
    Redact,
    DeleteTenant,
    DeleteAggregates,
    Pause,
    Resume,
    Rewind,
}

/// <summary>What can happen to a real database. Only lives in PostgreSQL have these.</summary>
internal enum Incident
{
    FailOver,
    FailOverWithLoss,
    RestoreUnderProcess,
    DivergingCopy,
}

/// <summary>One step of a life. It has its own seed, so it makes the same choices when other steps are left out.</summary>
internal readonly record struct Step(Operation Operation, int Seed)
{
    private static readonly int[] s_waits = [1, 7, 40, 100, 400];

    /// <summary>Whether it happens during a <see cref="Rush"/> on hot accounts.</summary>
    public bool IsBusy { get; init; }

    /// <summary>Whether the digests are parked meanwhile, and retried afterwards.</summary>
    public bool IsParked { get; init; }

    /// <summary>How many partitions a repartitioning makes; null for a random layout.</summary>
    public int? Partitions { get; init; }

    /// <summary>What happens instead of the operation; null for nothing.</summary>
    public Incident? Incident { get; init; }

    /// <summary>How many days it lets pass.</summary>
    public int Days => Operation == Operation.Wait ? s_waits[Seed % s_waits.Length] : 0;

    /// <summary>The steps of a short life. It uses only some operations, so that a campaign meets their rare combinations.</summary>
    public static Step[] OfShortLife(int seed)
    {
        var random = new Random(Life.Spread(seed));
        return [.. Endless(random, Array.FindAll(Enum.GetValues<Operation>(), _ => random.Next(5) < 2)).Take(20)];
    }

    /// <summary>A short life with every incident. Each follows an offload, and a backup and a restore follow the last.</summary>
    public static Step[] WithIncidents(int seed)
    {
        var (random, incidents, steps) = (new Random(Life.Spread(seed)), Enum.GetValues<Incident>(), OfShortLife(seed));
        random.Shuffle(incidents);
        return
        [
            .. incidents.SelectMany((incident, i) => steps[(4 * i)..(4 * i + 4)].Concat(
                [new Step(Operation.Offload, 0), new Step(Operation.Work, random.Next(10_000)) { Incident = incident }])),
            .. steps[16..], .. OfScript(seed, [Operation.Backup, Operation.Restore]),
        ];
    }

    /// <summary>A short life in which most other operations meet a pause or a rewind.</summary>
    public static Step[] WithPauses(int seed)
    {
        var random = new Random(Life.Spread(~seed));
        Operation[] pausing = [Operation.Pause, Operation.Pause, Operation.Rewind, Operation.Rewind, Operation.Resume];
        return
        [
            .. OfScript(seed, [Operation.Work, Operation.FinalizeUpgrade, Operation.Work]),
            .. Endless(random, Enum.GetValues<Operation>()).Take(15).Chunk(3)
                .SelectMany(steps => steps.Prepend(new Step(pausing[random.Next(pausing.Length)], random.Next(10_000)))),
        ];
    }

    /// <summary>The steps of a life of ten years, with all operations.</summary>
    public static Step[] OfTenYears(int seed)
    {
        var (random, days) = (new Random(Life.Spread(seed)), 0);
        return [.. Endless(random, Enum.GetValues<Operation>()).TakeWhile(step => (days += step.Days) - step.Days < 3_653)];
    }

    /// <summary>The steps of a life with given operations.</summary>
    public static Step[] OfScript(int seed, Operation[] operations)
    {
        var random = new Random(Life.Spread(seed));
        return Array.ConvertAll(operations, operation => new Step(operation, random.Next(10_000)));
    }

    /// <summary>The same steps, each during a rush.</summary>
    public static Step[] Busy(Step[] steps) => Array.ConvertAll(steps, step => step with { IsBusy = true });

    public override string ToString() =>
        (Days > 0 ? $"Wait {Days} days" : $"{Incident?.ToString() ?? Operation.ToString()}({Seed})") + (IsBusy ? " in a rush" : "");

    private static IEnumerable<Step> Endless(Random random, Operation[] operations)
    {
        while (true)
        {
            var operation = random.Next(20) switch
            {
                < 2 => Operation.Wait,
                < 8 => Operation.Work,
                _ => operations.Length > 0 ? operations[random.Next(operations.Length)] : Operation.Work,
            };
            yield return new Step(operation, random.Next(10_000));
        }
    }
}
