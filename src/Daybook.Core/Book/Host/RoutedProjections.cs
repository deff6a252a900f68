using Daybook.Projections;

namespace Daybook;

/// <summary>
/// Shows and controls the projections that run in this process, and waits for projections wherever they run. It is not disposable, so a
/// container cannot close the book's projections.
/// </summary>
internal sealed class RoutedProjections(IBookHost host) : IProjections
{
    public IReadOnlyList<ProjectionId> Registered => host.Local?.Running.Registered ?? [];

    public IReadOnlyList<ProjectionStatus> Status => host.Local?.Running.Status ?? [];

    /// <summary>Null in a client without read models.</summary>
    private ReadModels? Models => host is RemoteBookHost remote ? remote.OwnReadModels : host.ReadModels;

    private BookProjections Running => host.Local?.Running ?? throw new DaybookException(ErrorCode.NotOwner,
        "A client cannot retry, skip or accept a projection. Make the call on the silo that owns the partition.");

    public async ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default)
    {
        var client = await host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var stored = Models is { } models && (uint)position.Partition.Value < (uint)client.Partitions.Map.Count
            ? await models.StoredWaitAsync(projection, cancellationToken).ConfigureAwait(false)
            : null;
        for (var wasAsked = false; ; wasAsked = true)
        {
            if (stored is not null && await stored.TryAsync(position, wasAsked, cancellationToken).ConfigureAwait(false))
                return;
            try
            {
                var isLocal = stored is null || stored.RunsHere(position);
                await client.Partitions.ProjectedAsync(projection, position, cancellationToken).ConfigureAwait(false);
                if (stored is null || (isLocal && stored.RunsHere(position)))
                    return;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.UnknownType && stored is not null && !wasAsked)
            {
                // The owner runs a release without this projection.
            }
        }
    }

    public ValueTask EnsureCaughtUpAsync(string projection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(projection);
        return host.Local?.Running.EnsureCaughtUpAsync(projection, cancellationToken)
            ?? Models?.EnsureCaughtUpAsync(projection, cancellationToken)
            ?? throw new DaybookException(ErrorCode.UnknownType,
                $"This client has no read models, so it cannot check '{projection}'. Add the projection, or make the call on a silo.");
    }

    public void Retry(string projection, PartitionId partition) => Running.Retry(projection, partition);

    public void Skip(string projection, Position position) => Running.Skip(projection, position);

    public ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default) =>
        Running.AcceptIncompleteAsync(projection, partition, cancellationToken);
}
