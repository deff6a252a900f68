using System.Runtime.CompilerServices;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Rpc;

/// <summary>Asks partitions that are owned in this process: requests go to their owners by reference.</summary>
/// <param name="router">Finds the owners.</param>
/// <param name="admission">Bounds the requests under way.</param>
/// <param name="projections">Those that run on the partitions.</param>
/// <param name="truncation">Truncates them.</param>
/// <param name="agreement">What this process has in common with the others of the book.</param>
/// <param name="records">Those of subscriptions.</param>
internal sealed class LocalPartitionClient(
    PartitionRouter router, AdmissionLimit admission, IProjections projections, JournalTruncation truncation, BookAgreement agreement,
    ISubscriptionRecords records)
    : IPartitionClient
{
    private const int HistoryPageEvents = 10_000;
    private const int HistoryPageBytes = 1 << 20;

    public PartitionMap Map => router.Map;

    public PartitionRouter Router => router;

    public IProjections Projections => projections;

    public required CurrentModel Models { get; init; }

    public required IDeadLetters DeadLetters { get; init; }

    public required IParkedLetters Parked { get; init; }

    public required RequestPause Pause { get; init; }

    /// <inheritdoc cref="Scheduling.Scheduler.RunningClock"/>
    public required TimeProvider RunningClock { private get; init; }

    /// <summary>Answers a <see cref="LastRemovalRpc"/>.</summary>
    public required Func<CancellationToken, ValueTask<long?>> LastRemovalAsync { get; init; }

    /// <summary>Has the handlers for the requests of features.</summary>
    public required FeatureServices Features { get; init; }

    /// <inheritdoc cref="AdmissionLimit.IsEmpty"/>
    public bool IsIdle => admission.IsEmpty;

    public int RequestsInFlight => admission.Count;

    public JournalTruncation Truncation => truncation;

    public BookAgreement Agreement => agreement;

    public ValueTask<Outcome> SendAsync(WriteRequest request, CancellationToken cancellationToken = default) =>
        router.Refusal is { } refusal ? ValueTask.FromException<Outcome>(refusal)
        : TrailingEvents.Concern(request) ? TrailingEvents.SendAsync(request, this, PostAsync) : PostAsync(request);

    public async ValueTask<(StreamVersion Version, object? State)> ReadStateAsync(
        StreamId stream, AggregateModel model, StreamVersion? at, CancellationToken cancellationToken)
    {
        var (owner, view) = await LookAsync(new ReadRequest(stream, at is null ? model : null), cancellationToken).ConfigureAwait(false);
        if (at is not { } version)
            return (new StreamVersion(view.Version),
                await OpenAsync(owner, stream, model, view.State, cancellationToken).ConfigureAwait(false));
        if (version.Value < 0 || version.Value > view.Version)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Stream '{stream}' is at version {view.Version}; version {version} cannot be read.");
        var kept = await router.Closing.EndsAsync<long, object?>(
            (to, token) => new(owner.Reads.FoldAsync(stream.Value, view, model, to, token)), version.Value,
            cancellationToken).ConfigureAwait(false);
        return (version, await OpenAsync(owner, stream, model, kept, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Runs a read, and waits until the states that it has seen are durable.</summary>
    public async ValueTask<(PartitionOwner Owner, Moment Moment)> ReadMomentAsync(MomentRequest read, CancellationToken cancellationToken)
    {
        await Pause.PassAsync(cancellationToken).ConfigureAwait(false);
        var owner = router.OwnerOf(Map.Of(read.Targets[0].Stream));
        var moment = await AskAsync(owner, read, cancellationToken).ConfigureAwait(false);
        if (moment.Unconfirmed is not [])
            await ConfirmAsync(moment.Unconfirmed).WaitAsync(cancellationToken).ConfigureAwait(false);
        return (owner, moment);
    }

    /// <summary>Asks all at once, as one request in flight. One after another, each would wait for a commit of its own.</summary>
    private async Task ConfirmAsync((PartitionId Partition, Epoch Epoch)[] participants)
    {
        admission.Enter(RequestClass.Application);
        try
        {
            var requests = Array.ConvertAll(participants, static each => new ConfirmRequest(each.Epoch));
            for (var i = 0; i < requests.Length; i++)
                router.OwnerOf(participants[i].Partition).Post(requests[i]);
            foreach (var request in requests)
                await request.Task.ConfigureAwait(false);
        }
        finally
        {
            admission.Leave(RequestClass.Application);
        }
    }

    public async ValueTask<StreamState[]> ReadStatesAsync(Target[] targets, CancellationToken cancellationToken)
    {
        var (owner, (states, _)) = await ReadMomentAsync(new MomentRequest(targets), cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < states.Length; i++)
        {
            var state = await OpenAsync(owner, targets[i].Stream, targets[i].Model, states[i].State, cancellationToken)
                .ConfigureAwait(false);
            states[i] = new StreamState(state, states[i].Version);
        }
        return states;
    }

    public async IAsyncEnumerable<RecordedEvent> ReadEventsAsync(
        StreamId stream, StreamVersion? from, ReadDirection direction, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (owner, view) = await LookAsync(new ReadRequest(stream, null), cancellationToken).ConfigureAwait(false);
        using var ending = router.Closing.Link(cancellationToken);
        var events = direction == ReadDirection.Forwards
            ? owner.Reads.Streams.ForwardsAsync(stream.Value, view, Math.Max(from?.Value ?? 1, 1), ending.Token)
            : owner.Reads.Streams.BackwardsAsync(stream.Value, view, from?.Value ?? view.Version, ending.Token);
        var reading = new EndingReads<RecordedEvent>(events.GetAsyncEnumerator(CancellationToken.None), ending.Token, cancellationToken);
        await using var disposing = reading.ConfigureAwait(false);
        while (await WatchAsync(reading.MoveNextAsync()).ConfigureAwait(false))
            yield return reading.Current;
    }

    public async ValueTask<List<RecordedEvent>> ReadHistoryAsync(StreamId stream, long from, long to, CancellationToken cancellationToken)
    {
        var (owner, view) = await LookAsync(new ReadRequest(stream, null) { SkipsLock = true }, cancellationToken).ConfigureAwait(false);
        if (view.Version < to)
            throw new DaybookException(ErrorCode.NotOwner, $"This owner of partition {owner.Id} does not have version {to} of '{stream}'.");
        var (page, bytes) = (new List<RecordedEvent>(), 0L);
        var events = owner.Reads.Streams.ForwardsAsync(stream.Value, view, from, to, cancellationToken)
            .GetAsyncEnumerator(CancellationToken.None);
        await using var disposing = events.ConfigureAwait(false);
        while (await WatchAsync(events.MoveNextAsync()).ConfigureAwait(false))
        {
            page.Add(events.Current);
            bytes += events.Current.Data.Length;
            if (page.Count >= HistoryPageEvents || bytes >= HistoryPageBytes)
                break;
        }

        return page;
    }

    /// <summary>Once the owner has accepted a read, its errors come from the stores and count against this node.</summary>
    private ValueTask<bool> WatchAsync(ValueTask<bool> read) => read.IsCompletedSuccessfully ? read : ReportFailureAsync(read);

    private async ValueTask<bool> ReportFailureAsync(ValueTask<bool> read)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (DaybookException e) when (FailedWork.MayBeLocal(e))
        {
            throw router.FailedWork.Report(FailedWork.Reads, e);
        }
    }

    public ValueTask<BookNaming> NamingAsync(PartitionId partition, CancellationToken cancellationToken) =>
        agreement.NamingAsync(cancellationToken);

    public ValueTask<FeedBatch> ReadFeedAsync(PartitionId partition, JournalOffset from, int maxRecords,
        CancellationToken cancellationToken) =>
        ReadOnAsync(partition, from, (feed, token) => feed.ReadPastCutCommitsAsync(from, maxRecords, null, token), cancellationToken);

    /// <summary>Waits for a record, and reads from there. A cursor drops what it has read ahead when it gets another token, so the read has
    /// that of the book, which is the same in every call.</summary>
    public ValueTask<T> ReadOnAsync<T>(
        PartitionId partition, JournalOffset from, Func<PartitionFeed, CancellationToken, ValueTask<T>> read, CancellationToken caller) =>
        router.Closing.EndsAsync(
            async (start, token) =>
            {
                var feed = router.OwnerOf(partition).Feed;
                await feed.WaitForRecordAsync(start, token).ConfigureAwait(false);
                return await read(feed, router.Closing.Token).ConfigureAwait(false);
            },
            from, caller);

    /// <summary>Reads a feed like <see cref="ReadFeedAsync"/>, but waits for its next record only until a token is cancelled. That token
    /// does not cancel the read, which may take longer.</summary>
    /// <returns>An empty batch when no record came in time.</returns>
    public ValueTask<FeedBatch> PollFeedAsync(
        PartitionId partition, JournalOffset from, int maxRecords, RangeFilter? filter, CancellationToken waitLimit) =>
        router.Closing.EndsAsync<JournalOffset, FeedBatch>(
            async (start, closing) =>
            {
                var feed = router.OwnerOf(partition).Feed;
                try
                {
                    await feed.WaitForRecordAsync(start, waitLimit).ConfigureAwait(false);
                }
                catch (OperationCanceledException) when (waitLimit.IsCancellationRequested)
                {
                    return new FeedBatch(start, start, []);
                }
                return await feed.ReadPastCutCommitsAsync(start, maxRecords, filter, closing).ConfigureAwait(false);
            },
            from, CancellationToken.None);

    public ValueTask<StreamPage> ListStreamsAsync(
        PartitionId partition, string prefix, ListCursor from, CancellationToken cancellationToken) =>
        router.Closing.EndsAsync(
            async (request, token) =>
            {
                if (from == default)
                    await new ReadBarrier(this, RunningClock).PassAsync(partition, prefix, token).ConfigureAwait(false);
                await Pause.PassAsync(token).ConfigureAwait(false);
                var owner = router.OwnerOf(partition);
                request.Enter(admission);
                return await StreamListing.PageAsync(owner, request, token).ConfigureAwait(false);
            },
            new ListRequest(prefix, from), cancellationToken);

    /// <summary>Answers for the consumers that are about more than one partition.</summary>
    public required IRunningBuilds Builds { get; init; }

    public ValueTask ProjectedAsync(string projection, Position position, CancellationToken cancellationToken) =>
        projections.WaitForAsync(projection, position, cancellationToken);

    public ValueTask<CoordinationRecord?> RecordAsync(string name, RecordChange? change, CancellationToken cancellationToken) =>
        records.RecordAsync(name, change, cancellationToken);

    public ValueTask<TResponse> QueryAsync<TResponse>(RpcRequest<TResponse> query, CancellationToken cancellationToken)
    {
        RequestCheck.Partition(query.Partition, Map.Count);
        return Pause.IsOn ? QueryLaterAsync(query, cancellationToken) : query.ExecuteAsync(this, cancellationToken);
    }

    /// <summary>Posts a request to the owner of a partition, and waits for its response.</summary>
    public ValueTask<TResponse> AskAsync<TResponse>(PartitionId partition, Request<TResponse> request,
        CancellationToken cancellationToken) =>
        router.Closing.EndsAsync(
            (asked, token) =>
            {
                asked.Enter(admission);
                router.Post(partition, asked);
                return asked.AnswerAsync(token);
            },
            request, cancellationToken);

    /// <summary>Takes no further requests, lets requests and transactions in flight end for a limited time, and ends all waits.</summary>
    public async Task CloseAsync(TimeSpan atMost)
    {
        await admission.DrainAsync(atMost).ConfigureAwait(false);
        await router.SettleAsync().ConfigureAwait(false);
        router.Closing.Begin();
    }

    private async ValueTask<TResponse> QueryLaterAsync<TResponse>(RpcRequest<TResponse> query, CancellationToken cancellationToken)
    {
        await Pause.PassAsync(cancellationToken).ConfigureAwait(false);
        return await query.ExecuteAsync(this, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<Outcome> PostLaterAsync(WriteRequest request)
    {
        await Pause.PassAsync(CancellationToken.None).ConfigureAwait(false);
        return await PostAsync(request).ConfigureAwait(false);
    }

    private ValueTask<Outcome> PostAsync(WriteRequest request)
    {
        if (Pause.IsOn)
            return PostLaterAsync(request);
        request.Enter(admission);
        router.Post(Map.Of(request.First.Stream), request);
        return request.Task;
    }

    /// <summary>Looks at a stream. Its records must then be read through the same owner.</summary>
    public async ValueTask<(PartitionOwner Owner, StreamView View)> LookAsync(ReadRequest request, CancellationToken cancellationToken)
    {
        if (!request.SkipsLock) // a command in flight may need such a read
            await Pause.PassAsync(cancellationToken).ConfigureAwait(false);
        var owner = router.OwnerOf(Map.Of(request.Stream));
        return (owner, await AskAsync(owner, request, cancellationToken).ConfigureAwait(false));
    }

    private ValueTask<TResponse> AskAsync<TResponse>(PartitionOwner owner, Request<TResponse> request, CancellationToken cancellationToken)
    {
        request.Enter(admission);
        owner.Post(request);
        return request.AnswerAsync(cancellationToken);
    }

    /// <summary>A state that is kept in its stored form is read by the serializer, which is user code.</summary>
    public ValueTask<object?> OpenAsync(PartitionOwner owner, StreamId stream, AggregateModel model, object? kept,
        CancellationToken cancellationToken) =>
        kept is null || model.StateType.IsInstanceOfType(kept)
            ? new(kept)
            : router.Closing.EndsAsync<object, object?>((state, _) => new(owner.Reads.OpenAsync(stream.Value, model.Form, state)), kept,
                cancellationToken);
}
