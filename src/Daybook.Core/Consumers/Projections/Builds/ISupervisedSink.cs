using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// What a sink may offer beside <see cref="IProjectionSink"/>: it decides at run time which builds of its projections run, and takes
/// orders for the host from outside of the process.
/// </summary>
public interface ISupervisedSink
{
    /// <summary>
    /// Finds out which builds there are, has the host run them (<see cref="ProjectionHost.RunAsync"/>), and goes on doing so until the
    /// result is disposed, which comes before the host is. Called before any partition is attached.
    /// </summary>
    /// <param name="host">Runs the projections.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">Where to log.</param>
    /// <param name="cancellationToken">Stops the beginning; what was begun ends by disposing.</param>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    ValueTask<IAsyncDisposable> SuperviseAsync(ProjectionHost host, TimeProvider time, ILoggerFactory logging,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Keeps two books that start at the same time from claiming some of these projections each. From this call on, a book without any
    /// checkpoint in the sink fails every claim of a first build as <see cref="ErrorCode.OtherBook"/> if one of them belongs to another
    /// book. Called after <see cref="IProjectionSink.Bind"/> and before the first claim. Default: does nothing.
    /// </summary>
    void ClaimTogether(IReadOnlyList<ProjectionId> projections)
    {
    }

    /// <summary>Orders a new build of a projection beside the one that readers see, which is shown once it has caught up.
    /// Returns before it has.</summary>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="cancellationToken">Stops waiting; an order that was placed is carried out.</param>
    /// <exception cref="DaybookException">There is no such projection, or it cannot be rebuilt now; the message has the reason.</exception>
    ValueTask RebuildAsync(string projection, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);
}
