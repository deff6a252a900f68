using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Runs <see cref="AsOfReader.ListAsync"/>. It waits for the stream's lock, and so for a transaction that is committing.</summary>
internal sealed class DatedRecordsRpc(PartitionId partition, StreamId stream, AsOfPoint point)
    : RpcRequest<List<DatedRecord>>(RpcKind.DatedRecords, partition)
{
    private const int LeastRecordBytes = 19;

    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    public override bool MayBeSlow => true;

    public static DatedRecordsRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadStream(), AsOfPoint.Read(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        point.Write(encoder);
    }

    public override async ValueTask<List<DatedRecord>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var (local, view) = await owner.LookAsync(new ReadRequest(stream, null), cancellationToken).ConfigureAwait(false);
        return await owner.Router.Closing.EndsAsync<AsOfPoint, List<DatedRecord>>(
            (at, token) => AsOfReader.Of(local).ListAsync(stream.Value, view, at, token), point, cancellationToken).ConfigureAwait(false);
    }

    public override List<DatedRecord> ReadResponse(ref RecordDecoder decoder) =>
        [.. decoder.ReadList(LeastRecordBytes, static (ref decoder) =>
            new DatedRecord(decoder.ReadVarint(), new CommandId(decoder.ReadGuid()), decoder.ReadVarint(), decoder.ReadVarint()))];

    protected override void WriteResponse(RecordEncoder encoder, List<DatedRecord> response) =>
        encoder.WriteList(response, static (encoder, record) =>
        {
            encoder.WriteVarint(record.FirstVersion);
            encoder.WriteGuid(record.Command.Value);
            encoder.WriteVarint(record.Time);
            encoder.WriteVarint(record.Slack);
        });
}
