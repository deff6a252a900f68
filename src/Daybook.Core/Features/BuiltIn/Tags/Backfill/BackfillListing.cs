using System.Runtime.CompilerServices;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>A stream, and the place at which a backfill can continue once it is done with this one and those listed before it.</summary>
internal readonly record struct ListedStream(StreamId Stream, long Version, BackfillPlace Reached);

/// <summary>Lists the streams of a category in one partition for a backfill, by name.</summary>
internal static class BackfillListing
{
    /// <param name="partitions">Lists the streams.</param>
    /// <param name="category">The category.</param>
    /// <param name="start">The partition, and the names that are left out.</param>
    /// <param name="cancellationToken">Stops listing.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the owner has changed meanwhile.</exception>
    public static async IAsyncEnumerable<ListedStream> ReadAsync(
        IPartitionClient partitions, string category, BackfillPlace start, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var partition = new PartitionId(start.Partition);
        var from = new ListCursor(start.After.Length > 0 ? start.After : null);
        Epoch? owner = null;
        do
        {
            var page = await partitions.ListStreamsAsync(partition, $"{category}/", from, cancellationToken).ConfigureAwait(false);
            if (page.Epoch != (owner ??= page.Epoch))
                throw new DaybookException(ErrorCode.NotOwner, $"Partition {partition} changed owner during a backfill; run it again.");
            foreach (var (stream, version, _) in page.Streams)
                yield return new ListedStream(stream, version.Value, start with { After = stream.Value });
            from = page.Next;
        }
        while (from != default);
    }
}
