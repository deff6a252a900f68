using Daybook.Cli.Reports;
using Daybook.Core.Operations;
using Daybook.Postgres.Operations;

namespace Daybook.Cli.Projections;

/// <summary>Projections and reactions by partition, as a table or JSON.</summary>
internal static class RunReport
{
    public static Report<ProjectionRun> Create() => new(
        ("name", each => each.Name), ("version", each => each.Version), ("build", each => each.Build),
        ("partition", each => each.Partition),
        ("next record", each => each.Next), ("end", each => each.Head), ("skipped", each => each.Skipped), ("state", each => each.State),
        ("parked at", each => each.ParkedAt), ("retrying at", each => each.RetryingAt),
        ("error", each => each.Error?.ReplaceLineEndings(" ")));

    /// <summary>A run as its process has recorded it in the database.</summary>
    public static ProjectionRun Of(KnownRun known)
    {
        var ((projection, build), run) = (known.Run.Build, known.Run);
        var position = run.ParkedAt is null ? null : run.Position.ToString();
        return new ProjectionRun(projection.Name, projection.Version, build, known.IsCurrent, run.Partition.Value, run.State,
            run.Checkpoint, run.Head, run.Skipped, run.IsRetrying ? null : position, run.Error)
        {
            RetryingAt = run.IsRetrying ? position : null,
        };
    }
}
