using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Lists streams as their owner knows them. If a head lacks the time of its last event, that event's record is read.</summary>
internal static class StreamListing
{
    public static async ValueTask<StreamPage> PageAsync(PartitionOwner owner, ListRequest request, CancellationToken cancellationToken)
    {
        var (streams, next) = await owner.Reads.Heads.ListAsync(request, cancellationToken).ConfigureAwait(false);
        var (found, records) = (new StreamSummary[streams.Count], new RecordReader(owner.Journal.Reader));
        var byPlace = streams.Index().OrderBy(each => each.Item.Head.Last.Ledger.Value).ThenBy(each => each.Item.Head.Last.Entry);
        foreach (var (i, stream) in byPlace) // neighbours share entries
        {
            found[i] = new StreamSummary(new StreamId(stream.Name), new StreamVersion(stream.Head.Version),
                await TimeAsync(owner.Journal.Reader, records, stream, cancellationToken).ConfigureAwait(false));
        }
        return new StreamPage(owner.Journal.Epoch, found, next);
    }

    /// <returns>Null if the event was truncated.</returns>
    private static async ValueTask<DateTimeOffset?> TimeAsync(
        JournalReader journal, RecordReader records, NamedHead stream, CancellationToken cancellationToken)
    {
        var (name, head) = stream;
        if (journal.Manifest.Start.Value > 0
            && await journal.FindLinkAsync(head.Last.Ledger, cancellationToken).ConfigureAwait(false) is null)
            return null;
        try
        {
            if (head.Time != 0)
                return new DateTimeOffset(head.Time, TimeSpan.Zero);
            var last = await records.ReadSliceAsync(head.Last, name, cancellationToken).ConfigureAwait(false);
            return Placeholder.Is(last) ? null : last.Metadata.Time;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}
