using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>A stream, and the place at which a backfill can continue once it is done with this one and those listed before it.</summary>
internal readonly record struct ListedStream(StreamId Stream, long Version, BackfillPlace Reached);

/// <summary>
/// Lists the streams of a category in one partition for a backfill. A name is a place to continue from only if no smaller name follows it,
/// and the owner of an earlier release lists in any order. So a few streams are sorted here, and the order of many is checked first.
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
        var few = await ListAsync(cancellationToken).Take(mostSorted + 1).ToListAsync(cancellationToken).ConfigureAwait(false);
        var areFew = few.Count <= mostSorted;
        if (!areFew)
            few.Clear();
        var isSorted = areFew || await IsSortedAsync(cancellationToken).ConfigureAwait(false);
        var streams = areFew ? few.OrderBy(each => each.Stream.Value, StringComparer.Ordinal).ToAsyncEnumerable()
            : ListAsync(cancellationToken);
        await foreach (var (stream, version, _) in streams.ConfigureAwait(false))
            yield return new ListedStream(stream, version.Value, isSorted ? start with { After = stream.Value } : start);
    }

    private async Task<bool> IsSortedAsync(CancellationToken cancellationToken)
    {
        var last = "";
        await foreach (var (stream, _, _) in ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (string.CompareOrdinal(stream.Value, last) < 0)
                return false;
            last = stream.Value;
        }
        return true;
    }

    private async IAsyncEnumerable<StreamSummary> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var partition = new PartitionId(start.Partition);
        for (StreamPage? page = null; page is null || page.Next != default;)
        {
            page = await partitions.ListStreamsAsync(partition, $"{category}/", page?.Next ?? default, cancellationToken)
                .ConfigureAwait(false);
            if (page.Epoch != (_owner ??= page.Epoch))
                throw new DaybookException(ErrorCode.NotOwner, $"Partition {partition} changed owner during a backfill; run it again.");
            foreach (var each in page.Streams.Where(each => string.CompareOrdinal(each.Stream.Value, start.After) > 0))
                yield return each;
        }
    }
}
