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
        return new(new FeedRange(partition.Journal.Manifest.Start, partition.Feed.Head));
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
