using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Replaces a <see cref="ForeignState"/> by folding the stream's events with the code of this process, as an owner does with a snapshot of
/// another shape or fold. The states of long streams are cached, so that each of their events is fetched once.
/// </summary>
/// <param name="owners">Has the events.</param>
/// <param name="handlerTimeout">How long the user's code may take for one event.</param>
/// <param name="scheduler">Runs the folds.</param>
/// <param name="time">Measures them.</param>
internal sealed class ForeignFolds(IPartitionClient owners, TimeSpan handlerTimeout, Scheduler scheduler, TimeProvider time)
{
    private const int LongStream = 100;
    private const int MostCached = 1000;

    /// <summary>Weak, so that the states do not keep a replaced plugin in memory.</summary>
    private readonly ConditionalWeakTable<AggregateModel, ConcurrentDictionary<StreamId, Folded>> _cache = new();

    /// <summary>The state that this process would have at a version, in the form in which states are kept.</summary>
    /// <exception cref="DaybookException">The events cannot be read or folded.</exception>
    public async ValueTask<object?> FoldAsync(
        StreamId stream, AggregateModel model, long version, ForeignState sent, CancellationToken cancellationToken)
    {
        try
        {
            var cached = CacheOf(stream, model, version);
            using var turn = await cached.Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                return await FoldFromAsync(cached.Last.Version <= version ? cached.Last : default).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.Truncated && sent.IsInexact)
            {
                var snapshot = await owners.QueryAsync(new SnapshotStateRpc(owners.Map.Of(stream), stream, model), cancellationToken)
                    .ConfigureAwait(false);
                if (snapshot.State is ForeignState)
                    throw;
                return snapshot.Version <= version
                    ? await FoldFromAsync(snapshot).ConfigureAwait(false)
                    : throw new DaybookException(ErrorCode.Unavailable, $"The stream '{stream}' has changed during the read. Try again.");
            }

            async Task<object?> FoldFromAsync(StreamState start) => await FoldWatch.RunAsync(scheduler, time, handlerTimeout,
                watch => FoldAsync(stream, model, start, version, cached, watch, cancellationToken)).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Truncated)
        {
            if (model.FoldOf(sent.Fingerprint) is null && !sent.IsInexact) // the owner may have started after this process
                await model.Codec.Guards.RefreshAsync(cancellationToken).ConfigureAwait(false);
            return model.CanReplaceEvents(sent.Bytes, sent.Fingerprint)
                ? model.Stamped(model.Form.ReadKept(sent.Bytes, isVerified: false), stream, version)
                : throw new DaybookException(ErrorCode.Truncated,
                    $"The owner of stream '{stream}' has another shape of '{model.StateType}', and the state cannot be folded here " +
                    "because its first events were deleted. Give the type the same members in all processes.", e);
        }
    }

    /// <summary>Drops the cached states, because events were changed.</summary>
    public void Forget() => _cache.Clear();

    /// <summary>The same for a read, on which nothing is decided. A client may lack an event type or a <see cref="FoldDependency"/>. It
    /// then uses the owner's state if that has every member of its own type.</summary>
    public async ValueTask<object?> ReadAsync(
        StreamId stream, AggregateModel model, long version, ForeignState sent, CancellationToken cancellationToken)
    {
        try
        {
            return model.Form.Open(await FoldAsync(stream, model, version, sent, cancellationToken).ConfigureAwait(false));
        }
        catch (DaybookException e) when (e is { IsTransient: false, Code: not ErrorCode.Closed })
        {
            if (NarrowedState.Of(sent.Bytes, model.Form) is { } narrowed && !model.Form.HasUnknownEnumMember(narrowed))
                return narrowed;
            throw;
        }
    }

    private async ValueTask<object?> FoldAsync(StreamId stream, AggregateModel model, StreamState start, long version, Folded cached,
        FoldWatch watch, CancellationToken cancellationToken)
    {
        var (state, folded) = start;
        while (folded < version)
        {
            var page = await owners.ReadHistoryAsync(stream, folded + 1, version, cancellationToken).ConfigureAwait(false);
            if (page.Count == 0 || page[^1].Version.Value != folded + page.Count)
                throw new DaybookException(ErrorCode.Truncated, $"Events of stream '{stream}' after version {folded} were deleted.");
            state = await EventStreamReader.FoldAsync(model, state, page, watch, isPrivate: false, cancellationToken)
                .ConfigureAwait(false);
            folded += page.Count;
            if (folded > cached.Last.Version && model.Form.IsCopiedToFold(state)) // any other state may be changed by its user
                cached.Last = new StreamState(state, folded);
        }

        return state;
    }

    /// <summary>A state with a dependency is never cached: this process may not learn that the dependency has changed.</summary>
    private Folded CacheOf(StreamId stream, AggregateModel model, long version)
    {
        if (version < LongStream || model.Dependency is not null)
            return new Folded(scheduler);
        var streams = _cache.GetOrCreateValue(model);
        if (!streams.ContainsKey(stream) && streams.Count >= MostCached)
            streams.Clear();
        return streams.GetOrAdd(stream, static (_, scheduler) => new Folded(scheduler), scheduler);
    }

    private sealed class Folded(Scheduler scheduler)
    {
        /// <summary>Guards <see cref="Last"/>, and lets a retry wait for the fold of an earlier attempt.</summary>
        public AsyncLock Turn { get; } = new(scheduler);

        public StreamState Last { get; set; }
    }
}
