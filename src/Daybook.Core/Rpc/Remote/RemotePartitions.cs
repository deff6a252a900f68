using System.Runtime.CompilerServices;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Asks partitions that are owned in other processes, again under the same command id when an attempt fails.</summary>
/// <param name="models">Knows the commands and states.</param>
/// <param name="book">The id of the book; throws a transient error while it is not known.</param>
/// <param name="options">How long to try, and how many requests may be under way.</param>
/// <param name="call">Carries the requests.</param>
/// <param name="closing">Ends the waits of readers.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class RemotePartitions(
    CurrentModel models, Func<Guid> book, DaybookOptions options, RpcCall call, BookClosing closing, Scheduler scheduler,
    TimeProvider time)
    : IPartitionClient
{
    private const int EventsOfPage = 1000;

    private readonly RpcSender _sender = new(book, options, call, scheduler, time);

    public PartitionMap Map { get; } = PartitionMap.For(options);

    /// <summary>Returns the level of the book, which says which requests all owners know.</summary>
    public Func<Version> Level { get; init; } = static () => BookLevels.Newest;

    public OwnerGroups Groups { get; } = new(options.Partitions);

    /// <summary>Every command of this process passes it once, even if its partition is owned here.</summary>
    public CommandGate Gate => field ?? Interlocked.CompareExchange(ref field, NewGate(), null) ?? field;

    private Func<WriteRequest, WindowSlot, ValueTask<Outcome>> Send => field ??= SendNowAsync;

    /// <summary>Folds the states that arrive in another shape.</summary>
    public ForeignFolds Folds => field ??= new(this, options.HandlerTimeout, scheduler, time);

    /// <summary>How long commands to a partition have been waiting without any of them completing.</summary>
    public TimeSpan CommandsWaitingFor(PartitionId partition) => _sender.CommandsWaitingFor(partition);

    public ValueTask<Outcome> SendAsync(WriteRequest request, CancellationToken cancellationToken = default) =>
        Gate.SendAsync(request, Send, cancellationToken);

    /// <summary>Sends a command that has passed the <see cref="Gate"/>, and leaves its slot afterwards.</summary>
    public ValueTask<Outcome> SendNowAsync(WriteRequest request, WindowSlot slot) =>
        _sender.SendAsync(new WriteRpc(Map.Of(request.First.Stream), request, models.Now), slot);

    public async ValueTask<(StreamVersion Version, object? State)> ReadStateAsync(
        StreamId stream, AggregateModel model, StreamVersion? at, CancellationToken cancellationToken)
    {
        var (version, state) = await QueryAsync(new StateRpc(Map.Of(stream), stream, model, at), cancellationToken)
            .ConfigureAwait(false);
        return state is ForeignState sent
            ? (version, await Folds.ReadAsync(stream, model, version.Value, sent, cancellationToken).ConfigureAwait(false))
            : (version, state);
    }

    public async ValueTask<StreamState[]> ReadStatesAsync(Target[] targets, CancellationToken cancellationToken)
    {
        var states = await QueryAsync(new MomentRpc(Map.Of(targets[0].Stream), targets), cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < states.Length; i++)
        {
            if (states[i] is not { State: ForeignState sent, Version: var version })
                continue;
            var folded = await Folds.ReadAsync(targets[i].Stream, targets[i].Model, version, sent, cancellationToken).ConfigureAwait(false);
            states[i] = new StreamState(folded, version);
        }
        return states;
    }

    public ValueTask<BookNaming> NamingAsync(PartitionId partition, CancellationToken cancellationToken) =>
        QueryAsync(new NamingRpc(partition), cancellationToken);

    public ValueTask<FeedBatch> ReadFeedAsync(PartitionId partition, JournalOffset from, int maxRecords,
        CancellationToken cancellationToken) =>
        QueryAsync(new FeedRpc(partition, from, maxRecords), cancellationToken);

    public ValueTask<CoordinationRecord?> RecordAsync(string name, RecordChange? change, CancellationToken cancellationToken) =>
        QueryAsync(new SubscriptionRpc(Map.Of(new StreamId(name)), name, change), cancellationToken);

    public ValueTask<TResponse> QueryAsync<TResponse>(RpcRequest<TResponse> query, CancellationToken cancellationToken)
    {
        RequestCheck.Partition(query.Partition, Map.Count);
        return closing.EndsAsync(_sender.AskAsync, query, cancellationToken);
    }

    /// <inheritdoc cref="RpcSender.AskOnceAsync"/>
    public ValueTask<TResponse> AskOnceAsync<TResponse>(RpcRequest<TResponse> query, TimeSpan timeout) =>
        _sender.AskOnceAsync(query, timeout);

    /// <summary>Reads page by page. A long stream may have grown meanwhile: it is read up to where it ended after the first page.</summary>
    public async IAsyncEnumerable<RecordedEvent> ReadEventsAsync(
        StreamId stream, StreamVersion? from, ReadDirection direction, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (long? last = null; ;)
        {
            var page = await PageAsync(stream, from, direction, EventsOfPage, cancellationToken).ConfigureAwait(false);
            foreach (var recorded in page)
            {
                if (recorded.Version.Value > last)
                    yield break;
                yield return recorded;
            }
            if (page.Count == 0 || page[^1].Version.Value == (direction == ReadDirection.Forwards ? last : 1))
                yield break;
            if (direction == ReadDirection.Forwards)
                last ??= (await PageAsync(stream, null, ReadDirection.Backwards, 1,
                    cancellationToken).ConfigureAwait(false))[0].Version.Value;
            from = new StreamVersion(page[^1].Version.Value + (direction == ReadDirection.Forwards ? 1 : -1));
            if (from.Value.Value > last)
                yield break;
        }
    }

    private CommandGate NewGate() =>
        new(Map, options.RequestTimeout, _sender.Admission, closing, new ShedLog(models.Objects.Logger, time), scheduler, time);

    private ValueTask<List<RecordedEvent>> PageAsync(
        StreamId stream, StreamVersion? from, ReadDirection direction, int most, CancellationToken cancellationToken) =>
        QueryAsync(new EventsRpc(Map.Of(stream), stream, from, direction, most), cancellationToken);
}
