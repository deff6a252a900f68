namespace Daybook.Projections;

/// <summary>The errors that a runner gives to those who wait for it or try to resume it.</summary>
internal static class RunnerErrors
{
    public static DaybookException Halted(ProjectionStatus status, Exception? cause)
    {
        if (status.State == ProjectionState.Paused)
            return Paused(status.Projection, status.Error);
        var isParked = status.State == ProjectionState.Parked;
        var at = status.ParkedAt?.Position ?? new Position(status.Partition, status.Checkpoint);
        var what = $"{status.Projection.Label} on partition {at.Partition} is {(isParked ? "parked" : "stopped")} at " +
            $"offset {at.Offset}: {status.Error}";
        var code = isParked ? ErrorCode.PoisonEvent : status.Code == ErrorCode.OtherBook ? ErrorCode.OtherBook : ErrorCode.NotOwner;
        var message = isParked ? $"{what.TrimEnd('.')}. {Cure(status, at.Partition)}" : what;
        return new DaybookException(code, message, ExceptionText.Readable(cause));
    }

    /// <summary>It is not transient, so that callers do not wait for an operator.</summary>
    public static DaybookException Paused(ProjectionId consumer, string? reason) =>
        new(ErrorCode.InvalidArgument, $"{consumer.Label} handles no events. {reason}");

    public static DaybookException NotOwned(string projection, PartitionId partition, string cure = "") => new(ErrorCode.NotOwner,
        $"Partition {partition} is not owned here, so projection '{projection}' does not run on it here.{cure}");

    private static string Cure(ProjectionStatus status, PartitionId partition) =>
        $"Correct the cause, then call IProjections.Retry for '{status.Projection.Name}' and partition {partition}" +
        (status.ParkedAt is { } parked ? $", or IProjections.Skip for position {parked.Position} to continue without that event." : ".");

    public static DaybookException Refused(ProjectionStatus status, string why) => new(ErrorCode.InvalidArgument,
        $"{status.Projection.Label} on partition {status.Partition} {why}; it is {status.State} at offset {status.Checkpoint}.");
}
