using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Folds many aggregates of one partition in one pass over its journal. It is only a shortcut: it leaves out each aggregate for which
/// anything is amiss, such as a missing event, and all of them if the journal is so long that reading them one by one is cheaper.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="aggregate">How the streams fold.</param>
/// <param name="wanted">The version to fold each stream up to, or <see cref="Latest"/>. It is emptied as streams end.</param>
/// <param name="found">Receives the states, one at a time.</param>
internal sealed class JournalFold(
    CheckedBook book, AggregateModel aggregate, Dictionary<StreamId, long> wanted, Action<StreamId, object?> found)
{
    public const long Latest = long.MaxValue;

    /// <summary>Reading one record by itself costs about as much as passing over this many records, or <see cref="BytesPerRead"/>.
    /// </summary>
    private const int RecordsPerRead = 64;
    private const int BytesPerRead = 64 * 1024;

    /// <summary>A snapshot spares a longer stream the rest.</summary>
    private const int MostReadsPerStream = 64;

    /// <summary>Bounds the unfinished states by the size of the events that they are made of.</summary>
    private const long MostOpenBytes = 64 << 20;
    private const int RecordsAtOnce = 1000;

    private readonly Dictionary<StreamId, (object? Kept, long Version, long Bytes)> _open = [];
    private long _openBytes;

    public async Task RunAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            if (!await TryReadAsync(partition, cancellationToken).ConfigureAwait(false))
                return;
            foreach (var (stream, state) in _open.Where(open => wanted[open.Key] == Latest))
                found(stream, aggregate.Form.Open(state.Kept));
        }
        catch (DaybookException e) when (IsAboutData(e))
        {
            // Reading the remaining aggregates one by one shows which of them are affected.
        }
    }

    private static bool IsAboutData(DaybookException error) => !error.IsTransient && error.Code != ErrorCode.Closed;

    /// <returns>False if it did not reach the end.</returns>
    private async Task<bool> TryReadAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var reads = wanted.Values.Sum(version => version == Latest ? 1 : Math.Min(version, MostReadsPerStream));
        var range = await book.Partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
        if (range.End.Value - range.Start.Value > reads * RecordsPerRead)
            return false;
        var (next, bytesLeft) = (range.Start, reads * BytesPerRead);
        while (next < range.End && wanted.Count > 0 && bytesLeft > 0)
        {
            var batch = await book.Partitions.ReadFeedAsync(partition, next, RecordsAtOnce, cancellationToken).ConfigureAwait(false);
            var events = batch.WithCopies ?? batch.Events;
            await FoldAsync([.. events.Where(each => wanted.ContainsKey(each.Stream))], cancellationToken).ConfigureAwait(false);
            (next, bytesLeft) = (batch.Next, bytesLeft - events.Sum(each => (long)each.Data.Length));
        }
        return next >= range.End;
    }

    private async Task FoldAsync(List<RecordedEvent> events, CancellationToken cancellationToken)
    {
        if (aggregate.HoldsPersonalData)
        {
            var subjects = events.SelectMany(each => SealedPart.In(each.Type, each.Data.Span)).Select(part => part.Subject).Distinct();
            await aggregate.Codec.Personal.Keys!.LoadMissingAsync(subjects, cancellationToken).ConfigureAwait(false);
        }
        await FoldWatch.RunAsync(book.Scheduler, book.Time, book.HandlerTimeout, async watch =>
        {
            foreach (var recorded in events)
                await AddAsync(recorded, watch, cancellationToken).ConfigureAwait(false);
            return null;
        }).ConfigureAwait(false);
    }

    private async ValueTask AddAsync(RecordedEvent recorded, FoldWatch watch, CancellationToken cancellationToken)
    {
        var stream = recorded.Stream;
        _open.Remove(stream, out var state);
        _openBytes -= state.Bytes;
        if (!wanted.Remove(stream, out var last) || recorded.Version.Value != state.Version + 1)
            return;
        try
        {
            await aggregate.Codec.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
            var kept = EventStreamReader.Fold(aggregate, state.Kept, recorded, watch, isPrivate: true);
            state = (kept, state.Version + 1, state.Bytes + recorded.Data.Length);
            if (state.Version == last)
            {
                found(stream, state.Kept is null ? null : EventStreamReader.Open(stream.Value, aggregate.Form, state.Kept, watch));
            }
            else if (_openBytes + state.Bytes <= MostOpenBytes)
            {
                (wanted[stream], _open[stream]) = (last, state);
                _openBytes += state.Bytes;
            }
        }
        catch (DaybookException e) when (IsAboutData(e))
        {
            // This aggregate is left out.
        }
    }
}
