namespace Daybook.Core.Features;

/// <summary>An order whose journals are rewritten, and that waits for the read models of this process.</summary>
/// <param name="token">Identifies the order.</param>
/// <param name="scope">What it is about.</param>
/// <param name="changes">See <see cref="RemovalImpact"/>.</param>
/// <param name="since">The timestamp at which it began to wait.</param>
internal sealed class FollowedOrder(Guid token, RemovalScope scope, string[] changes, long since)
{
    private volatile FollowOutcome? _outcome;
    private volatile bool _isSettled;

    public Guid Token => token;

    public RemovalScope Scope => scope;

    public string[] Changes => changes;

    public long Since { get; } = since;

    /// <summary>The timestamp of the last call about it.</summary>
    public long AskedAt { get; set; } = since;

    /// <summary>At least its number among the removals; 0 until it has one.</summary>
    public long Number { get; set; }

    /// <summary>Null until a round has ended.</summary>
    public FollowOutcome? Outcome
    {
        get => _outcome;
        set => _outcome = value;
    }

    /// <summary>Whether it needs no further round.</summary>
    public bool IsSettled
    {
        get => _isSettled;
        set => _isSettled = value;
    }
}

/// <summary>How far the read models were with an order at the end of a round.</summary>
/// <param name="Owned">The partitions for which the round has worked.</param>
/// <param name="Findings">What is left.</param>
internal sealed record FollowOutcome(IReadOnlySet<PartitionId> Owned, IReadOnlyList<ReadModelFinding> Findings);

/// <summary>Something that keeps removed data in a read model.</summary>
internal sealed record ReadModelFinding(ReadModelHold Hold, string Text = "")
{
    public static ReadModelFinding Pending { get; } = new(ReadModelHold.Pending);

    /// <summary>An obstacle if there is a reason; otherwise <see cref="Pending"/>.</summary>
    public static ReadModelFinding Of(string? obstacle) => obstacle is null ? Pending : new(ReadModelHold.Obstacle, obstacle);
}

internal enum ReadModelHold
{
    /// <summary>It is on its way.</summary>
    Pending,

    /// <summary>It needs an operator. The removal waits unless it is forced.</summary>
    Obstacle,

    /// <summary>Another process may run it. The removal waits only until that is known.</summary>
    MayBeRunning,

    /// <summary>It is out of reach, and the removal does not wait.</summary>
    Remains,
}
