namespace Daybook.Projections;

/// <summary>Compares a checkpoint with a resolved <see cref="BuildTarget"/>.</summary>
internal static class ReachedTargets
{
    public static bool IsReachedBy(this BuildTarget target, IProjectionCheckpoint checkpoint)
    {
        for (var i = 0; i < target.Positions.Count; i++)
        {
            if (!target.IsReachedBy(checkpoint, target.Positions[i]))
                return false;
        }
        return true;
    }

    /// <summary>A query does not wait for a prepared record that is held. If its command was acknowledged, the decision is among the
    /// ends, and delivers it.</summary>
    public static bool IsReachedBy(this BuildTarget target, IProjectionCheckpoint checkpoint, Position position) => target.Kind switch
    {
        TargetKind.Ends => position.Offset < checkpoint[position.Partition],
        TargetKind.Released => checkpoint.HasReleased(position),
        _ => checkpoint.Covers(position),
    };
}
