namespace Daybook.Projections;

/// <summary>A sink that keeps builds which no runner updates, so that a removal must drop them.</summary>
internal interface IKeepsBuilds
{
    /// <summary>The builds of all projections, including those that this process does not have.</summary>
    ValueTask<IReadOnlyList<KeptBuild>> ListBuildsAsync(CancellationToken cancellationToken);

    /// <summary>Drops a build, and its version with the last one. It does nothing if readers have been switched to it meanwhile.</summary>
    ValueTask DropAsync(KeptBuild build, CancellationToken cancellationToken);
}

/// <summary>A build in its sink.</summary>
internal sealed record KeptBuild(ProjectionId Projection, int Number, BuildUse Use)
{
    /// <inheritdoc cref="ReadModelProgress.LastRemoval"/>
    public long LastRemoval { get; init; }

    /// <summary>Whether a process has reported within the last seconds that it runs the version, or has just created it.</summary>
    public bool MayBeRunning { get; init; }

    /// <summary>Why it is parked at an event that the current build has not skipped; null if it is not.</summary>
    public string? Error { get; init; }

    /// <summary>For a projection that creates its own tables, those that have rows and that no other version has. Otherwise null.</summary>
    public IReadOnlyList<string>? OwnTables { get; init; }
}

internal enum BuildUse
{
    /// <summary>Readers do not see it, and will not without an operator.</summary>
    Unused,

    /// <summary>Readers will be switched to it when it has caught up.</summary>
    Filling,

    /// <summary>Readers see it.</summary>
    Shown,
}
