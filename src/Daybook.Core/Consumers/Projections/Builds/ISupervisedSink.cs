using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// An optional interface for an <see cref="IProjectionSink"/> that decides at run time which projection builds run, and accepts requests
/// for the host from other processes.
/// </summary>
public interface ISupervisedSink
{
    /// <summary>
    /// Discovers the sink's builds and runs them on the host (<see cref="ProjectionHost.RunAsync"/>) until the result is disposed. It is
    /// called before any partition is attached, and the result is disposed before the host.
    /// </summary>
    /// <param name="host">Runs the projections.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">Where to log.</param>
    /// <param name="cancellationToken">Cancels startup. After that, dispose the result to stop.</param>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    ValueTask<IAsyncDisposable> SuperviseAsync(ProjectionHost host, TimeProvider time, ILoggerFactory logging,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Prevents two books that start concurrently from each claiming some of these projections. From this call on, a book without any
    /// checkpoint in the sink fails every claim of a first build as <see cref="ErrorCode.OtherBook"/> if one of them belongs to another
    /// book. Called after <see cref="IProjectionSink.Bind"/> and before the first claim. Default: does nothing.
    /// </summary>
    void ClaimTogether(IReadOnlyList<ProjectionId> projections)
    {
    }

    /// <summary>
    /// Requests a new build of a projection, and returns without waiting for it. Readers switch to it once it has caught up.
    /// </summary>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="cancellationToken">Stops waiting; an order that was placed is carried out.</param>
    /// <exception cref="DaybookException">There is no such projection, or it cannot be rebuilt now; the message has the reason.</exception>
    ValueTask RebuildAsync(string projection, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);
}
