namespace Daybook.Projections;

/// <summary>How far a version is from being readable, from the least to the most.</summary>
internal enum LagKind
{
    /// <summary>It follows the journal, just behind another version.</summary>
    Trailing,

    /// <summary>It has not reached the end of the journal yet.</summary>
    Filling,

    /// <summary>It is behind and parked, so waiting does not help.</summary>
    Parked,

    /// <summary>It is behind and paused, so waiting does not help either.</summary>
    Paused,
}

/// <summary>Why a version of a projection must not be read yet.</summary>
/// <param name="Kind">How far it is from being readable.</param>
/// <param name="Partition">A partition on which it is behind.</param>
/// <param name="Reason">The cause, as the predicate of a sentence.</param>
/// <param name="Awaited">The checkpoint that it needs there, if that is known.</param>
internal sealed record VersionLag(LagKind Kind, PartitionId Partition, string Reason, JournalOffset? Awaited)
{
    /// <summary>Whether this process owns the partition.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Whether the version only has a backlog: it has been complete, and no other one has shown more.</summary>
    public bool WasComplete { get; init; }

    /// <summary>The worst of some lags; null if there is none.</summary>
    public static VersionLag? WorstOf(IEnumerable<VersionLag?> lags) =>
        lags.OfType<VersionLag>().MaxBy(lag => (!lag.WasComplete, lag.Kind));
}

/// <summary>What is known about one version on one partition, and the rule that decides whether it may be read.</summary>
/// <param name="partition">The partition.</param>
/// <param name="stored">Its checkpoint in the sink; null if there is none.</param>
/// <param name="run">Its status in this process; null if it has none here.</param>
internal readonly struct VersionPosition(PartitionId partition, VersionCheckpoint? stored, ProjectionStatus? run)
{
    private ProjectionState? State => run?.State ?? stored?.State;

    private JournalOffset At => new(Math.Max(stored?.Next.Value ?? 0, run?.Checkpoint.Value ?? 0));

    /// <summary>Whether it is at the end of the journal, or at least has everything that earlier owners wrote.</summary>
    private bool IsFollowing => State == ProjectionState.Running || At >= run?.TakenOverAt;

    private bool IsOnItsWay => State is ProjectionState.Starting or ProjectionState.CatchingUp;

    private bool IsPausedEmpty => State == ProjectionState.Paused && At.Value == 0;

    /// <summary>Whether the sink has lost the read model, so that the runner's state says nothing about it.</summary>
    private bool IsLost => stored?.IsMissing == true
        || (stored?.HasCaughtUp != true && (run?.IsRefilling == true || (stored?.Next ?? default) < run?.Checkpoint));

    /// <summary>The rule for a sink that reports no checkpoints. It cannot tell whether a failing read model was complete once.</summary>
    public VersionLag? Lag() =>
        !IsFollowing && (State is null || IsOnItsWay || IsPausedEmpty) ? Behind("is being built", run?.TakenOverAt) : null;

    /// <summary>A version may be read if it has been complete, and shows no less than another version has shown.</summary>
    /// <param name="others">The other versions, as they were when the read began.</param>
    /// <param name="isFirst">Whether this process has not read it yet.</param>
    /// <param name="vacancy">Null unless the partition's owner does not run it. It may then have been idle for a whole release.</param>
    public VersionLag? Lag(VersionSurvey others, bool isFirst, Vacancy? vacancy)
    {
        if (IsLost)
            return Behind("was lost in its database, and has not been rebuilt", null);
        if (!IsFollowing && stored?.HasCaughtUp != true)
            return Behind("is being built", run?.TakenOverAt);
        // A version that follows the journal has passed every one that stands still, even if the journal has lost records since.
        var trailing = others.LeaderOn(partition, mustRun: IsFollowing) is { } leader && At < leader.Next
            ? Behind($"is behind version {leader.Projection.Version}", leader.Next, IsFollowing ? LagKind.Trailing : LagKind.Filling)
            : null;
        return isFirst && (At < vacancy?.End || (IsOnItsWay && !IsFollowing))
            ? Behind("is catching up", run?.TakenOverAt) with { WasComplete = trailing is null }
            : trailing;
    }

    private VersionLag Behind(string what, JournalOffset? needed, LagKind usual = LagKind.Filling)
    {
        var error = (run is null ? stored?.Error : run.Error)?.TrimEnd('.');
        var (kind, detail) = State switch
        {
            ProjectionState.Parked => (LagKind.Parked, $"It is parked at offset {At} of partition {partition}: {error}"),
            ProjectionState.Paused => (LagKind.Paused, $"It is at offset {At} of partition {partition}. {error}"),
            ProjectionState.Retrying => (LagKind.Filling, $"It is retrying at offset {At} of partition {partition}: {error}"),
            _ => (usual, $"It is at offset {At} of partition {partition}"),
        };
        return new(kind, partition, $"{what}. {detail}.", needed) { IsLocal = run?.TakenOverAt is not null };
    }
}
