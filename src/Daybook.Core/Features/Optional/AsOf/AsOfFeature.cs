using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads aggregates as they were at a time.</summary>
internal sealed class AsOfFeature : BookFeature, IAsOfReads, IHasQueries
{
    public override IEnumerable<RequestType> Requests => [new(RpcKind.AsOf, AsOfRpc.Read), new(RpcKind.DatedRecords, DatedRecordsRpc.Read)];

    public IEnumerable<Query> Queries => [AsOfQuery.States];

    /// <summary>Reads streams by their stored names.</summary>
    public static ValueTask<PastState[]> ReadAsync(
        BookClient client, Target[] named, DateTimeOffset time, CancellationToken cancellationToken) =>
        client.Moments.ReadEachOnceAsync(named, targets => new AsOfCut(targets.Length,
            (i, point) => ReadOneAsync(client.Partitions, targets[i].Stream, targets[i].Model, point, cancellationToken),
            (i, point) => client.Partitions.QueryAsync(
                new DatedRecordsRpc(client.Partitions.Map.Of(targets[i].Stream), targets[i].Stream, point), cancellationToken))
            .ReadAsync(AsOfPoint.At(time, client.Time.GetUtcNow())));

    public async ValueTask<IReadOnlyList<Aggregate<object>>> ReadAsync(BookClient client,
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, TenantScope scope, CancellationToken cancellationToken)
    {
        var named = await client.Moments.TargetsAsync(aggregates, scope, cancellationToken).ConfigureAwait(false);
        var states = await ReadAsync(client, named, time, cancellationToken).ConfigureAwait(false);
        return [.. named.Zip(states, (target, found) => MomentReads.Result(target, found.Version, found.State, scope))];
    }

    private static async ValueTask<PastState> ReadOneAsync(
        IPartitionClient partitions, StreamId stream, AggregateModel model, AsOfPoint point, CancellationToken cancellationToken)
    {
        var past = await partitions.QueryAsync(new AsOfRpc(partitions.Map.Of(stream), stream, model, point), cancellationToken)
            .ConfigureAwait(false);
        if (past.State is not ForeignState sent)
            return past;
        var folds = (partitions as RemotePartitions ?? ((RoutedPartitions)partitions).Remote).Folds;
        return past with { State = await folds.ReadAsync(stream, model, past.Version, sent, cancellationToken).ConfigureAwait(false) };
    }
}
