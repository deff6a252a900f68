using Daybook.Core.Operations;
using Daybook.Postgres.Operations;
using Daybook.Projections;

namespace Daybook.Cli.Projections;

/// <summary>A projection or reaction on one partition.</summary>
/// <param name="Run">Its last report, which is what <c>--json</c> prints.</param>
/// <param name="IsSilent">Whether no process reports it any more. The database also keeps the rows of stopped applications, replaced
/// versions and removed projections, so such a run does not count as stuck.</param>
internal sealed record WatchedRun(ProjectionRun Run, bool IsSilent = false)
{
    private const string NotRunning = "NotRunning";

    /// <summary>The states, from the least to the most urgent.</summary>
    private static readonly string[] s_states =
    [
        nameof(ProjectionState.Running), nameof(ProjectionState.CatchingUp), nameof(ProjectionState.Starting), NotRunning,
        nameof(ProjectionState.Paused), ProjectionRun.Abandoned, nameof(ProjectionState.Retrying), nameof(ProjectionState.Stopped),
        nameof(ProjectionState.Parked),
    ];

    public string State => IsSilent ? NotRunning : Run.State ?? NotRunning;

    public int Urgency => Array.IndexOf(s_states, State);

    public bool IsParked => State == nameof(ProjectionState.Parked);

    public bool IsPaused => State == nameof(ProjectionState.Paused);

    public bool IsStuck => IsParked || Run.IsOutOfOrder
        || State is nameof(ProjectionState.Retrying) or nameof(ProjectionState.Stopped) or ProjectionRun.Abandoned;

    /// <summary>Also true for a run that makes progress but reports a problem, such as an incomplete read model.</summary>
    public bool IsInTrouble => IsStuck || (!IsSilent && Run.Error is not null);

    /// <summary>The position of the event that fails; null if the problem is not an event.</summary>
    public string? FailsAt => Run.ParkedAt ?? Run.RetryingAt;

    /// <summary>A run as its process has recorded it in the database.</summary>
    public static WatchedRun Of(KnownRun known)
    {
        var ((projection, build), row) = (known.Run.Build, known.Run);
        var position = row.ParkedAt is null ? null : row.Position.ToString();
        var run = new ProjectionRun(projection.Name, projection.Version, build, known.IsCurrent, row.Partition.Value, row.State,
            row.Checkpoint, row.Head, row.Skipped, row.IsRetrying ? null : position, row.Error)
        {
            RetryingAt = row.IsRetrying ? position : null,
            Order = known.Order?.ToString(),
        };
        return new WatchedRun(run, row.IsSilent);
    }
}
