namespace Daybook.Projections;

/// <summary>Says that a read model may have data which a removal has removed, so that it must not be read.</summary>
/// <param name="Number">The removal that it must follow.</param>
/// <param name="Obstacle">Why it cannot, with the remedy; null if it may be on its way.</param>
internal sealed record MissedRemoval(long Number, string? Obstacle)
{
    private const string Cause = "cannot be read, because it has missed a removal.";

    /// <summary>Whether a read failed for this reason. Only the code and the message of an error reach another process.</summary>
    public static bool IsCauseOf(DaybookException error) =>
        error.Code == ErrorCode.Unavailable && error.Message.Contains(Cause, StringComparison.Ordinal);

    public string Describe(ProjectionId projection) => $"The read model of projection {projection} {Cause} " +
        (Obstacle ?? "Try again when it has been refolded. If this lasts, the dry run of a forced removal names the cause.");
}
