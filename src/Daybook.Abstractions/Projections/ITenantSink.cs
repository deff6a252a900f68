namespace Daybook.Projections;

/// <summary>A sink that may keep data of a deleted tenant outside the projections that are running.</summary>
internal interface ITenantSink
{
    /// <summary>Durably removes the tenant's documents from all versions and builds, and its skipped events.</summary>
    /// <param name="prefix">What the tenant's stored keys begin with. It ends with a slash.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask SweepAsync(string prefix, CancellationToken cancellationToken);
}
