using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// An optional interface for a read model store (<see cref="IProjectionSink"/>) that can rebuild read models while the application runs, by
/// keeping several copies of each.
/// </summary>
/// <remarks>Such a sink also accepts requests for the projection host from other processes.</remarks>
public interface ISupervisedSink
{
    /// <summary>
    /// Starts the background job that manages read model rebuilds. It decides which copies of a read model receive events, such as the live
    /// copy and its replacement. Dispose the result to stop the job.
    /// </summary>
    /// <remarks>
    /// It runs them with <see cref="ProjectionHost.RunAsync"/>. It is called before any partition is attached, and the result is disposed
    /// before the host.
    /// </remarks>
    /// <param name="host">Runs the projections.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">Where to log.</param>
    /// <param name="cancellationToken">Cancels startup. After that, dispose the result to stop.</param>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    ValueTask<IAsyncDisposable> SuperviseAsync(ProjectionHost host, TimeProvider time, ILoggerFactory logging,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Tells the read model store that these projections must all belong to the same book. If two books use the same tables by mistake,
    /// only one of them can then write. By default, it does nothing.
    /// </summary>
    /// <remarks>
    /// Two books then cannot each take some of them. This matters when both books start concurrently. From this call on, a book without any
    /// checkpoint in the sink fails every claim of a first build as <see cref="ErrorCode.OtherBook"/> if one of them belongs to another
    /// book. Called after <see cref="IProjectionSink.Bind"/> and before the first claim. Default: does nothing.
    /// </remarks>
    void ClaimTogether(IReadOnlyList<ProjectionId> projections)
    {
    }

    /// <summary>
    /// Requests that a projection's read model be rebuilt as a new copy, and returns without waiting. Queries switch to the new copy once
    /// it has caught up.
    /// </summary>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="cancellationToken">Stops waiting; an order that was placed is carried out.</param>
    /// <exception cref="DaybookException">There is no such projection, or it cannot be rebuilt now; the message has the reason.</exception>
    ValueTask RebuildAsync(string projection, CancellationToken cancellationToken = default);
}
