using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Lists streams as their owner knows them. The time of the last event stands in its record, which is read.</summary>
internal static class StreamListing
{
    /// <param name="owner">The owner of the partition.</param>
    /// <param name="request">What was posted to it.</param>
    /// <param name="prefix">What the names of the wanted streams begin with.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<StreamPage> PageAsync(PartitionOwner owner, KeptStreamsRequest request, string prefix,
        CancellationToken cancellationToken)
    {
        var (streams, places) = await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        var (found, records) = (new List<StreamSummary>(), new RecordReader(owner.Journal.Reader));
        var wanted = streams.Where(kept => kept.Stream.Value.StartsWith(prefix, StringComparison.Ordinal))
            .OrderBy(kept => kept.Last.Ledger.Value).ThenBy(kept => kept.Last.Entry); // neighbours share entries
        foreach (var kept in wanted)
            found.Add(new StreamSummary(kept.Stream, new StreamVersion(kept.Version),
                await TimeAsync(records, kept, cancellationToken).ConfigureAwait(false)));
        var next = request.From + KeptStreamsRequest.Most;
        return new StreamPage(owner.Journal.Epoch, found, next < places ? next : 0);
    }

    private static async ValueTask<DateTimeOffset?> TimeAsync(RecordReader records, KeptStream kept, CancellationToken cancellationToken)
    {
        try
        {
            return (await records.ReadSliceAsync(kept.Last, kept.Stream.Value, cancellationToken).ConfigureAwait(false)).Metadata.Time;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}
