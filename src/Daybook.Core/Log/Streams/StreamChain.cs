using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The records of one stream, in either direction. Each names the one before, so reading forwards takes a stretch of the chain at a time,
/// and only that is in memory. One chain serves one operation.
/// </summary>
internal sealed class StreamChain(JournalReader journal, string stream)
{
    private const int MostHeld = 1024;

    private readonly RecordReader _records = new(journal);
    private readonly StreamSearch _search = new(journal, stream);

    /// <summary>From the record that holds a version down to the first.</summary>
    /// <param name="last">The newest record to consider.</param>
    /// <param name="from">The version; the last one when it is greater.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<StreamSlice> BackwardsAsync(StreamMark last, long from,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await _search.FindAsync(from, last, Location.None, cancellationToken).ConfigureAwait(false) is { } nearer)
            last = nearer;
        while (last.Version > 0)
        {
            var slice = await ReadAsync(last, cancellationToken).ConfigureAwait(false);
            if (slice.FirstVersion <= from)
                yield return slice;
            last = slice.Before;
        }
    }

    /// <summary>From the record that holds a version up to the last.</summary>
    /// <param name="last">The newest record to consider.</param>
    /// <param name="from">The version, from 1.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<StreamSlice> ForwardsAsync(StreamMark last, long from,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var marks = new Stack<StreamMark>([last]); // the nearest to the version on top
        var before = Location.None;
        while (marks.TryPeek(out var mark))
        {
            var nearer = await _search.FindAsync(from, mark, before, cancellationToken).ConfigureAwait(false);
            var stretch = new Stack<StreamSlice>();
            for (var at = mark; nearer is null && at.Version >= from; at = stretch.Peek().Before)
            {
                if (stretch.Count == MostHeld)
                    nearer = at;
                else
                    stretch.Push(await ReadAsync(at, cancellationToken).ConfigureAwait(false));
            }
            if (nearer is { } next)
            {
                marks.Push(next);
                continue;
            }
            foreach (var slice in stretch)
                yield return slice;
            marks.Pop();
            (from, before) = (mark.Version + 1, mark.At);
        }
    }

    private async ValueTask<StreamSlice> ReadAsync(StreamMark mark, CancellationToken cancellationToken)
    {
        var slice = await _records.ReadSliceAsync(mark.At, stream, cancellationToken).ConfigureAwait(false);
        return slice.LastVersion == mark.Version
            ? slice
            : throw new DaybookException(ErrorCode.Corrupted,
                $"The record at {mark.At} ends with version {slice.LastVersion} of stream '{stream}', not {mark.Version}.");
    }
}
