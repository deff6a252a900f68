using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Projections;

/// <summary>
/// Replaces all documents of a read model of states with the aggregates' states, because its events cannot give them. The caller stores
/// no new position until it has ended, so that an interrupted reload starts again. See docs/design/projections.md.
/// </summary>
/// <param name="states">The aggregates.</param>
/// <param name="reader">Continues at the stored position.</param>
/// <param name="index">Finds the ends of the journals.</param>
/// <param name="write">Applies events to the documents, and keeps the stored position.</param>
internal sealed class StateReload(
    IStateSource states, BuildReader reader, ReadIndex index, Func<IReadOnlyList<ProjectedEvent>, Task> write)
{
    private const int StatesPerWrite = 128;

    /// <summary>The commands that a loaded state includes, although the reader may not have passed them.</summary>
    private readonly HashSet<(string Stream, CommandId Command)> _included = [];
    private OrderedCheckpoint _read = reader.Position;

    /// <returns>The position at which every document equals its aggregate.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: it must start again.</exception>
    public async Task<OrderedCheckpoint> RunAsync(CancellationToken stop)
    {
        // The listing of streams lacks deleted ones, so their documents go with the notices.
        await foreach (var batch in ReadToEndAsync(stop).ConfigureAwait(false))
            await write(batch.Decoded.Events.FindAll(each => each.Body is AggregateDeleted or TenantDeleted)).ConfigureAwait(false);
        var streams = index.Owners.StreamsAsync(states.Prefix, stop).Select(summary => summary.Stream);
        while (true)
        {
            await LoadAsync(streams, stop).ConfigureAwait(false);
            var redacted = await FoldLaterEventsAsync(stop).ConfigureAwait(false);
            if (redacted.Count == 0)
                return _read;
            streams = redacted.ToAsyncEnumerable();
        }
    }

    private async Task LoadAsync(IAsyncEnumerable<StreamId> streams, CancellationToken stop)
    {
        // The reader gets a transaction at its decision, which precedes the records of its participants.
        await index.NextAsync(awaitsParticipants: true, stop).ConfigureAwait(false);
        await foreach (var some in streams.Where(states.Has).Chunk(StatesPerWrite).ConfigureAwait(false))
        {
            var loaded = await Task.WhenAll(some.Select(stream => LoadAsync(stream, stop))).ConfigureAwait(false);
            _included.UnionWith(loaded.SelectMany(each => each.Unread).Select(each => (each.Stream.Value, each.Metadata.CommandId)));
            await write([.. loaded.Select(each => each.State)]).ConfigureAwait(false);
        }
    }

    private async Task<(ProjectedEvent State, List<RecordedEvent> Unread)> LoadAsync(StreamId stream, CancellationToken stop)
    {
        var partition = index.Map.Of(stream);
        var state = await states.LoadAsync(index.Owners, stream, index.Router!.Owns(partition), stop).ConfigureAwait(false);
        var passed = _read.Position!.LowestOf(partition);
        var unread = index.Owners.KeptEventsAsync(stream, stop)
            .SkipWhile(each => each.Version > state.Recorded.Version).TakeWhile(each => each.Position.Offset >= passed);
        return (state, await unread.ToListAsync(stop).ConfigureAwait(false));
    }

    /// <returns>The aggregates that were redacted meanwhile, and so must be loaded again.</returns>
    private async Task<HashSet<StreamId>> FoldLaterEventsAsync(CancellationToken stop)
    {
        HashSet<StreamId> redacted = [];
        await foreach (var batch in ReadToEndAsync(stop).ConfigureAwait(false))
        {
            if (batch.LacksEvents && !batch.HasSplit)
                throw new DaybookException(ErrorCode.Unavailable, "More events were deleted while the states were being loaded.");
            var events = batch.Decoded.Events;
            redacted.UnionWith(events.Select(each => each.Body).OfType<EventRedacted>().Select(notice => new StreamId(notice.Stream)));
            await write([.. events.Where(each => each.Body is not EventRedacted).SelectMany(WithoutIncluded)]).ConfigureAwait(false);
        }
        return redacted;
    }

    /// <summary>A tagged event may be new to some of its aggregates only.</summary>
    private IEnumerable<ProjectedEvent> WithoutIncluded(ProjectedEvent projected)
    {
        var recorded = projected.Recorded;
        if (recorded.Tags is not { } tags)
            return IsNewTo(recorded.Stream.Value) ? [projected] : [];
        return [projected with { Recorded = recorded with { Tags = [.. tags.Where(IsNewTo)], Attachment = new(recorded) } }];

        bool IsNewTo(string stream) => !_included.Contains((stream, recorded.Metadata.CommandId));
    }

    private async IAsyncEnumerable<MergedBatch> ReadToEndAsync([EnumeratorCancellation] CancellationToken stop)
    {
        var ends = await index.EndsAsync(stop).ConfigureAwait(false);
        while (!_read.Reaches(ends))
        {
            var batch = await reader.ReadAsync(stop).ConfigureAwait(false);
            _read = batch.Next;
            yield return batch.Decoded.Poison is { } poison ? throw poison : batch;
        }
    }
}
