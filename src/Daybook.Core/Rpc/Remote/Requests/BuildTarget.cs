namespace Daybook.Projections;

/// <summary>What the positions of a <see cref="BuildTarget"/> stand for. The first two numbers cross the network.</summary>
internal enum TargetKind : byte
{
    /// <summary>All commands that were acknowledged before the wait began. It has no positions yet.</summary>
    Now = 1,

    /// <summary>The outcomes of commands. Their records in other partitions count too.</summary>
    Commands = 2,

    /// <summary>The last record of every partition, which is what <see cref="Now"/> resolves to. An empty journal has offset -1.</summary>
    Ends,

    /// <summary>Records whose events readers must see.</summary>
    Records,

    /// <summary>Records that the build must not need again after a restart, nor any before them.</summary>
    Released,
}

/// <summary>How far a build must come. Queries, replies that wait and truncations differ only in their targets.</summary>
internal sealed record BuildTarget(TargetKind Kind, IReadOnlyList<Position> Positions)
{
    /// <summary>For a query whose own statement checks the stored position.</summary>
    public static BuildTarget Now { get; } = new(TargetKind.Now, []) { Confirms = false };

    /// <summary>For any other query.</summary>
    public static BuildTarget ConfirmedNow { get; } = new(TargetKind.Now, []);

    /// <summary>Whether the sink is asked if it still has what the runner has stored.</summary>
    public bool Confirms { get; init; } = true;

    /// <summary>A batch that was written after this round has checked the sink during the caller's call, which saves a query.</summary>
    public long? SinceRound { get; init; }

    /// <summary>Whether this process answers as the owner of the position's partition, and so must not ask that owner.</summary>
    public bool IsAtOwner { get; init; }

    /// <summary>A query needs no checkpoint for records that change nothing, and fails while the build is halted.</summary>
    public bool IsQuery => Kind is TargetKind.Now or TargetKind.Ends;

    public bool IsResolved => Kind is not (TargetKind.Now or TargetKind.Commands);

    public static BuildTarget Record(Position position) => new(TargetKind.Records, [position]);

    public static BuildTarget Command(Position outcome, long? sinceRound = null) =>
        new(TargetKind.Commands, [outcome]) { SinceRound = sinceRound };
}
