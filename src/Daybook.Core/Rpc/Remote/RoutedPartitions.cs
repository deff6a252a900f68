using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>Asks partitions that are owned in this process by reference, and the others through the network.</summary>
internal sealed class RoutedPartitions(PartitionRouter router, LocalPartitionClient here, RemotePartitions elsewhere)
    : IPartitionClient
{
    private readonly OwnerBounds _bounds = new(elsewhere, router.Scheduler);

    public PartitionMap Map => router.Map;

    /// <summary>Asks the partitions of other processes.</summary>
    public RemotePartitions Remote => elsewhere;

    public PartitionRouter Router => router;

    private Func<WriteRequest, WindowSlot, ValueTask<Outcome>> Route => field ??= RouteAsync;

    public ValueTask<Outcome> SendAsync(WriteRequest request, CancellationToken cancellationToken = default) =>
        elsewhere.Gate.SendAsync(request, Route, cancellationToken);

    public ValueTask<(StreamVersion Version, object? State)> ReadStateAsync(
        StreamId stream, AggregateModel model, StreamVersion? at, CancellationToken cancellationToken) =>
        AskAsync(Map.Of(stream), client => client.ReadStateAsync(stream, model, at, cancellationToken));

    public ValueTask<StreamState[]> ReadStatesAsync(Target[] targets, CancellationToken cancellationToken) =>
        AskAsync(Map.Of(targets[0].Stream), client => client.ReadStatesAsync(targets, cancellationToken));

    public ValueTask<BookNaming> NamingAsync(PartitionId partition, CancellationToken cancellationToken) =>
        here.NamingAsync(partition, cancellationToken);

    public ValueTask<FeedBatch> ReadFeedAsync(PartitionId partition, JournalOffset from, int maxRecords,
        CancellationToken cancellationToken) =>
        AskAsync(partition, client => client.ReadFeedAsync(partition, from, maxRecords, cancellationToken));

    public ValueTask<CoordinationRecord?> RecordAsync(string name, RecordChange? change, CancellationToken cancellationToken) =>
        here.RecordAsync(name, change, cancellationToken);

    public ValueTask<TResponse> QueryAsync<TResponse>(RpcRequest<TResponse> query, CancellationToken cancellationToken)
    {
        RequestCheck.Partition(query.Partition, Map.Count);
        return !query.FollowsOwner && router.Owns(query.Partition)
            ? here.QueryAsync(query, cancellationToken)
            : AskAsync(query.Partition, client => client.QueryAsync(query, cancellationToken));
    }

    /// <inheritdoc cref="OwnerBounds.OfAsync"/>
    public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber wanted, CancellationToken cancellationToken) =>
        AskAsync(partition, client => client == elsewhere
            ? _bounds.OfAsync(partition, wanted, cancellationToken)
            : client.QueryAsync(new BoundRpc(partition, wanted), cancellationToken));

    public IAsyncEnumerable<RecordedEvent> ReadEventsAsync(
        StreamId stream, StreamVersion? from, ReadDirection direction, CancellationToken cancellationToken) =>
        (router.Owns(Map.Of(stream)) ? (IPartitionClient)here : elsewhere).ReadEventsAsync(stream, from, direction, cancellationToken);

    private async ValueTask<Outcome> RouteAsync(WriteRequest request, WindowSlot slot)
    {
        Outcome? outcome = null;
        try
        {
            if (!router.Owns(Map.Of(request.First.Stream)))
                return outcome = await AskElsewhereAsync(static (client, request) => client.SendNowAsync(request, default), request)
                    .ConfigureAwait(false);
            try
            {
                request.Wait = CommandWait.Local;
                outcome = await here.SendAsync(request).ConfigureAwait(false);
            }
            catch (InDoubtException late)
            {
                return new Outcome.InDoubt(request.Id, late.Message);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
            {
            }
            return outcome is null or Outcome.InDoubt ? outcome = await FollowAsync(request, outcome).ConfigureAwait(false) : outcome;
        }
        finally
        {
            slot.Leave(outcome, request.StartedAt);
        }
    }

    /// <summary>The partition has just moved. The same id finds out what became of the first attempt, in the time that is left.</summary>
    private async ValueTask<Outcome> FollowAsync(WriteRequest request, Outcome? doubt)
    {
        try
        {
            return await elsewhere.SendNowAsync(request, default).ConfigureAwait(false);
        }
        catch (DaybookException) when (doubt is not null)
        {
            return doubt; // this attempt wrote nothing, but the first one may have
        }
    }

    private async ValueTask<T> AskAsync<T>(PartitionId partition, Func<IPartitionClient, ValueTask<T>> ask)
    {
        if (!router.Owns(partition))
            return await AskElsewhereAsync(static (client, ask) => ask(client), ask).ConfigureAwait(false);
        try
        {
            return await ask(here).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            return await ask(elsewhere).ConfigureAwait(false);
        }
    }

    /// <summary>A stopped book has no owner, and the error must say why. A stop that may end by itself gets the usual retries.</summary>
    private async ValueTask<T> AskElsewhereAsync<T, TState>(Func<RemotePartitions, TState, ValueTask<T>> ask, TState state)
    {
        if (router.Stop is { IsTransient: false } lasting)
            throw PartitionErrors.BookStopped(lasting);
        try
        {
            return await ask(elsewhere, state).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner && router.Stop is { } stop)
        {
            throw PartitionErrors.BookStopped(stop);
        }
    }
}
