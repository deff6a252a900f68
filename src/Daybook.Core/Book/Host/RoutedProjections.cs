using Daybook.Core.Log;
using Daybook.Core.Partition;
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
        RequestCheck.Position(position, client.Partitions.Map.Count);
        await client.Replies.ReachAsync(Stored(projection, client), BuildTarget.Record(position), cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask WaitForAsync(string projection, Outcome outcome, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(projection);
        ArgumentNullException.ThrowIfNull(outcome);
        cancellationToken.ThrowIfCancellationRequested();
        if (outcome is Outcome.InDoubt)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"It is not known whether command {outcome.CommandId} took effect. Retry it with the same id, and wait for that outcome.");
        if (outcome is not Outcome.Accepted accepted)
            return;
        var client = await host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        RequestCheck.Position(accepted.Position, client.Partitions.Map.Count);
        await client.Replies.ReachAsync(Stored(projection, client), BuildTarget.Command(accepted.Position), cancellationToken)
            .ConfigureAwait(false);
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

    public ValueTask AcceptOrderAsync(string projection, CancellationToken cancellationToken = default) =>
        Running.AcceptOrderAsync(projection, cancellationToken);

    /// <summary>Each tenant has its own subscriptions.</summary>
    private static string Stored(string consumer, BookClient client) =>
        ProgressRecords.SubscriptionOf(consumer) is { } name
            ? ProgressRecords.OfSubscription(client.Models.Ambient.Scope.StoredSubscription(name))
            : consumer;
}
