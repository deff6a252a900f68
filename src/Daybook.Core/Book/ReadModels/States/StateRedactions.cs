using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook;

/// <summary>A projection cannot compute what a redaction does to a state. So before a notice is decoded, this folds the aggregate again,
/// and attaches the result as a <see cref="RedactedState"/>.</summary>
/// <param name="models">The book's.</param>
/// <param name="builds">The read models by their state types.</param>
internal sealed class StateRedactions(CurrentModel models, IReadOnlyDictionary<Type, StateBuild> builds)
{
    /// <summary>Exceeds the skew of clocks. A command with a later time than this after a notice follows it in the book's order.</summary>
    private static readonly TimeSpan s_overlap = TimeSpan.FromMinutes(1);

    /// <summary>Set before the book starts its projections.</summary>
    public IPartitionClient Partitions { get; set; } = null!;

    public async ValueTask PrepareAsync(IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken)
    {
        for (var i = 0; i < events.Count; i++)
        {
            if (events[i].Type == EngineEvents.Redacted && EngineEvents.IsPartitionStream(events[i].Stream))
                await AttachAsync(events[i], cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask AttachAsync(RecordedEvent notice, CancellationToken cancellationToken)
    {
        var model = models.Now;
        if (StreamIn(notice, model.Codec) is not { } stream || model.AggregateOf(stream) is not { } aggregate
            || !builds.TryGetValue(aggregate.StateType, out var build))
            return;
        // A repartitioning has moved such a notice, together with events that were redacted before.
        if (Partitions.Map.Of(stream) != notice.Position.Partition || models.Tenants.IsDeleted(stream))
            return;
        var state = new RedactedState(aggregate, stream);
        try
        {
            var isMerged = build.Order != ProjectionOrder.ByPartition && Partitions.Map.Count > 1;
            var overlapEnd = isMerged ? notice.Metadata.Time + s_overlap : DateTimeOffset.MinValue;
            await FoldAsync(state, aggregate, stream, notice.Position.Offset, overlapEnd, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"'{stream}' cannot be read after its redaction. {e.Message}", e);
        }
        catch (DaybookException e) when (e.Code != ErrorCode.Closed)
        {
            state.Failure = e; // other consumers share this read, and must not stop
        }
        notice.Attachment = new EventAttachment(state);
    }

    /// <returns>Null for a damaged notice, which the decoder reports.</returns>
    private static StreamId? StreamIn(RecordedEvent notice, EventCodec codec)
    {
        try
        {
            return new StreamId(((EventRedacted)codec.Deserialize(typeof(EventRedacted), notice.Data.Span)).Stream);
        }
        catch (Exception e) when (e is DaybookException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Folds in this process, because the owner may run a release with another fold.</summary>
    private async ValueTask FoldAsync(
        RedactedState state, AggregateModel aggregate, StreamId stream, JournalOffset notice, DateTimeOffset overlapEnd,
        CancellationToken cancellationToken)
    {
        var (version, kept) = await StartAsync(aggregate, stream, notice, cancellationToken).ConfigureAwait(false);
        state.Kept = kept;
        var events = Partitions.ReadEventsAsync(stream, version.Plus(1), ReadDirection.Forwards, cancellationToken);
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            var isLater = recorded.Position.Offset > notice;
            if (isLater && recorded.Metadata.Time >= overlapEnd)
                return;
            await aggregate.Codec.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
            kept = EventStreamReader.Fold(aggregate, kept, recorded, watch: null);
            if (isLater)
                state.AddLater(kept);
            else
                state.Kept = kept;
        }
    }

    /// <summary>No state, unless the first events were deleted. It is then the state at the notice, which the book makes of a snapshot.
    /// </summary>
    private async ValueTask<(StreamVersion Version, object? Kept)> StartAsync(
        AggregateModel aggregate, StreamId stream, JournalOffset notice, CancellationToken cancellationToken)
    {
        StreamVersion? at = null;
        try
        {
            var backwards = Partitions.ReadEventsAsync(stream, null, ReadDirection.Backwards, cancellationToken);
            await foreach (var recorded in backwards.ConfigureAwait(false))
                at = recorded.Position.Offset > notice ? recorded.Version.Plus(-1) : at ?? recorded.Version;
            return default;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated && at is not null)
        {
            var (version, state) = await Partitions.ReadStateAsync(stream, aggregate, at, cancellationToken).ConfigureAwait(false);
            return (version, aggregate.Form.Keep(state));
        }
    }
}
