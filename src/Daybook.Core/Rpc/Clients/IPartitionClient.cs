using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>
/// All that a book asks of its partitions, wherever their owners are. A request fails with a transient <see cref="DaybookException"/>
/// when its partition has no owner; it may be sent again then, a command under the same id.
/// Waits end with the book (<see cref="ErrorCode.Closed"/>).
/// </summary>
internal interface IPartitionClient : ISubscriptionRecords
{
    /// <summary>Which partition holds which stream.</summary>
    PartitionMap Map { get; }

    /// <summary>Sends a command or an append to the partition of the first stream that it names.</summary>
    /// <param name="request">The command or append.</param>
    /// <param name="cancellationToken">Withdraws it while it waits to be sent into a cluster.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: too many requests are under way.</exception>
    ValueTask<Outcome> SendAsync(WriteRequest request, CancellationToken cancellationToken = default);

    /// <summary>The outcome of a command that a partition has recorded; null when it does not remember it.</summary>
    ValueTask<Outcome?> OutcomeOfAsync(PartitionId partition, CommandId id, CancellationToken cancellationToken) =>
        QueryAsync(new OutcomeRpc(partition, id), cancellationToken);

    /// <summary>The transaction that was decided at a position; null for a command of one partition.</summary>
    ValueTask<DecidedTransaction?> TransactionAtAsync(Position position, CancellationToken cancellationToken)
    {
        RequestCheck.Position(position, Map.Count);
        return QueryAsync(new TransactionRpc(position), cancellationToken);
    }

    /// <summary>How far a participant's journal must be read to see its part of a committed transaction.
    /// Waits until it has resolved it.</summary>
    ValueTask<JournalOffset> ResolvedAsync(PartitionId participant, TransactionId transaction, CancellationToken cancellationToken) =>
        QueryAsync(new ResolutionRpc(participant, transaction), cancellationToken);

    /// <summary>The state of an aggregate, linearizable for its present version.</summary>
    /// <param name="stream">Its stream.</param>
    /// <param name="model">How it folds.</param>
    /// <param name="at">An earlier version; null for the present one.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The version, and the state to be used; null when there is none.</returns>
    ValueTask<(StreamVersion Version, object? State)> ReadStateAsync(
        StreamId stream, AggregateModel model, StreamVersion? at, CancellationToken cancellationToken);

    /// <summary>The states that several aggregates had at one moment during the call. The partition of the first one coordinates.</summary>
    /// <param name="targets">At least one aggregate, and each only once.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The states to be used, in the order of the targets.</returns>
    ValueTask<StreamState[]> ReadStatesAsync(Target[] targets, CancellationToken cancellationToken);

    /// <summary>Waits until a projection shows everything up to an event.</summary>
    async ValueTask ProjectedAsync(string projection, Position position, CancellationToken cancellationToken)
    {
        RequestCheck.Position(position, Map.Count);
        await QueryAsync(new ProjectedRpc(projection, position), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>How the book spells keys in the names of streams. Every process that may own a partition knows.</summary>
    ValueTask<BookNaming> NamingAsync(PartitionId partition, CancellationToken cancellationToken);

    /// <summary>The records that a partition has so far. They can end before its part of an acknowledged transaction, so a read for a
    /// user takes <see cref="ReadBarrier.RangeAsync"/>.</summary>
    ValueTask<FeedRange> RecordedRangeAsync(PartitionId partition, CancellationToken cancellationToken) =>
        QueryAsync(new RangeRpc(partition), cancellationToken);

    /// <summary>Reads a partition's feed on (<see cref="IEventFeed.ReadAsync"/>). Where nothing new has come for a while,
    /// the batch may have no record.</summary>
    ValueTask<FeedBatch> ReadFeedAsync(PartitionId partition, JournalOffset from, int maxRecords, CancellationToken cancellationToken);

    /// <summary>Lists some streams of a partition.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="prefix">What their names begin with.</param>
    /// <param name="from">The default, then <see cref="StreamPage.Next"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<StreamPage> ListStreamsAsync(PartitionId partition, string prefix, ListCursor from, CancellationToken cancellationToken) =>
        QueryAsync(new StreamsRpc(partition, prefix, from), cancellationToken);

    /// <summary>Runs a request on the owner of its partition. All queries and actions of operators share this call.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such partition.</exception>
    ValueTask<TResponse> QueryAsync<TResponse>(RpcRequest<TResponse> query, CancellationToken cancellationToken);

    /// <summary>The events of a stream that were durable when the read began.</summary>
    IAsyncEnumerable<RecordedEvent> ReadEventsAsync(StreamId stream, StreamVersion? from, ReadDirection direction,
        CancellationToken cancellationToken);

    /// <summary>The first page of a stream's events from one version to another, even while a transaction has locked it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: this owner does not have the last of them.</exception>
    ValueTask<List<RecordedEvent>> ReadHistoryAsync(StreamId stream, long from, long to, CancellationToken cancellationToken) =>
        QueryAsync(new HistoryRpc(Map.Of(stream), stream, from, to), cancellationToken);
}

/// <summary>A committed transaction, as its coordinator's journal has it.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Participants">The other partitions that got events.</param>
internal sealed record DecidedTransaction(TransactionId Id, IReadOnlyList<PartitionId> Participants);

/// <summary>Some streams of a partition.</summary>
/// <param name="Epoch">The owner that has listed them.</param>
/// <param name="Streams">The streams.</param>
/// <param name="Next">Where the next page begins; the default when there is none.</param>
internal sealed record StreamPage(Epoch Epoch, IReadOnlyList<StreamSummary> Streams, ListCursor Next);
