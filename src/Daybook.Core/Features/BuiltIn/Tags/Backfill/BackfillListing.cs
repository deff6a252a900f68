using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>A stream, and the place at which a backfill can continue once it is done with this one and those listed before it.</summary>
internal readonly record struct ListedStream(StreamId Stream, long Version, BackfillPlace Reached);

/// <summary>
/// Lists the streams of a category in one partition for a backfill. A name is a place to continue from only if no smaller name follows it.
/// From level 0.3.0 on, an owner lists by name. Below it, a few streams are sorted here, and the order of many is checked first.
/// </summary>
/// <param name="partitions">Lists the streams.</param>
/// <param name="category">The category.</param>
/// <param name="start">The partition, and the names that are left out.</param>
internal sealed class BackfillListing(IPartitionClient partitions, string category, BackfillPlace start)
{
    private Epoch? _owner;

    /// <param name="mostSorted">How many streams may be in memory.</param>
    /// <param name="cancellationToken">Stops listing.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the owner has changed meanwhile.</exception>
    public async IAsyncEnumerable<ListedStream> ReadAsync(int mostSorted, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var first = await PageAsync(default, cancellationToken).ConfigureAwait(false);
        var (streams, isSorted) = first.Next.After is null ? await TrySortAsync(first, mostSorted, cancellationToken).ConfigureAwait(false)
            : (ListAsync(SkipDone(first), cancellationToken), true);
        await foreach (var (stream, version, _) in streams.ConfigureAwait(false))
            yield return new ListedStream(stream, version.Value, isSorted ? start with { After = stream.Value } : start);
    }

    /// <summary>Has a listing by name continue after the names that are left out.</summary>
    private StreamPage SkipDone(StreamPage first) =>
        HeadKeys.Compare(start.After, first.Next.After!) > 0 ? first with { Next = new ListCursor(0, start.After) } : first;

    private async Task<(IAsyncEnumerable<StreamSummary> Streams, bool IsSorted)> TrySortAsync(
        StreamPage first, int most, CancellationToken cancellationToken)
    {
        var few = await ListAsync(first, cancellationToken).Take(most + 1).ToListAsync(cancellationToken).ConfigureAwait(false);
        return few.Count <= most ? (few.OrderBy(each => each.Stream.Value, HeadKeys.Order).ToAsyncEnumerable(), true)
            : (ListAsync(first, cancellationToken), await IsSortedAsync(first, cancellationToken).ConfigureAwait(false));
    }

    private async Task<bool> IsSortedAsync(StreamPage first, CancellationToken cancellationToken)
    {
        var last = "";
        await foreach (var (stream, _, _) in ListAsync(first, cancellationToken).ConfigureAwait(false))
        {
            if (HeadKeys.Compare(stream.Value, last) < 0)
                return false;
            last = stream.Value;
        }
        return true;
    }

    private async IAsyncEnumerable<StreamSummary> ListAsync(StreamPage page, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            foreach (var each in page.Streams.Where(each => HeadKeys.Compare(each.Stream.Value, start.After) > 0))
                yield return each;
            if (page.Next == default)
                yield break;
            page = await PageAsync(page.Next, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<StreamPage> PageAsync(ListCursor from, CancellationToken cancellationToken)
    {
        var partition = new PartitionId(start.Partition);
        var page = await partitions.ListStreamsAsync(partition, $"{category}/", from, cancellationToken).ConfigureAwait(false);
        return page.Epoch == (_owner ??= page.Epoch) ? page
            : throw new DaybookException(ErrorCode.NotOwner, $"Partition {partition} changed owner during a backfill; run it again.");
    }
}
