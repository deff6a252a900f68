namespace Daybook.Projections;

/// <summary>Says that a read model may have data which a removal has removed, so that it must not be read.</summary>
/// <param name="Number">The removal that it must follow.</param>
/// <param name="Obstacle">Why it cannot, with the remedy; null if it may be on its way.</param>
internal sealed record MissedRemoval(long Number, string? Obstacle)
{
    public string Describe(ProjectionId projection) =>
        $"The read model of projection {projection} cannot be read, because it has missed a removal. " +
        (Obstacle ?? "Try again when it has been refolded. If this lasts, the dry run of a forced removal names the cause.");
}
