using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Which records a partition has.</summary>
internal sealed class RangeRpc(PartitionId partition) : RpcRequest<FeedRange>(RpcKind.Range, partition)
{
    public override bool Writes => false;

    public static RangeRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<FeedRange> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var partition = owner.Router.OwnerOf(Partition);
        var manifest = partition.Journal.Manifest;
        return new(new FeedRange(manifest.Start, partition.Feed.Head)
        {
            TakesFilters = manifest.WritesAt >= BookLevels.V03, SearchesRejections = manifest.WritesAt >= BookLevels.V04,
        });
    }

    public override FeedRange ReadResponse(ref RecordDecoder decoder) =>
        new(new JournalOffset(decoder.ReadVarint()), new JournalOffset(decoder.ReadVarint()))
        {
            TakesFilters = !decoder.AtEnd && decoder.ReadByte() == 1,
            SearchesRejections = !decoder.AtEnd && decoder.ReadByte() == 1,
        };

    protected override void WriteResponse(RecordEncoder encoder, FeedRange response)
    {
        encoder.WriteVarint(response.Start.Value);
        encoder.WriteVarint(response.End.Value);
        if (response.TakesFilters)
            encoder.WriteByte(1);
        if (response.SearchesRejections)
            encoder.WriteByte(1);
    }
}
