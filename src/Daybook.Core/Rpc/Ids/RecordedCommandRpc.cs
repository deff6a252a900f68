using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Asks a partition for the outcome and the header that it has recorded under a command id. Level 0.5.0.</summary>
internal sealed class RecordedCommandRpc(PartitionId partition, CommandId id, long causedAt)
    : RpcRequest<FoundCommand?>(RpcKind.RecordedCommand, partition)
{
    public override bool Writes => false;

    public static RecordedCommandRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new CommandId(decoder.ReadGuid()), decoder.ReadVarint());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteGuid(id.Value);
        encoder.WriteVarint(causedAt);
    }

    /// <summary>A command in flight waits for it, so it bypasses the admission limit and any pause of new requests.</summary>
    public async ValueTask<FoundCommand?> FindAsync(PartitionRouter router)
    {
        var (owner, locating) = (router.OwnerOf(Partition), new LocateRequest(id));
        owner.Post(locating);
        return await owner.Reads.FindForRetryAsync(id, await locating.Task.ConfigureAwait(false), causedAt).ConfigureAwait(false);
    }

    public override ValueTask<FoundCommand?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        FindAsync(owner.Router);

    public override FoundCommand? ReadResponse(ref RecordDecoder decoder) =>
        SentOutcome.Read(ref decoder, id) is { } outcome ? new FoundCommand(outcome, CommandHeader.Read(ref decoder)) : null;

    protected override void WriteResponse(RecordEncoder encoder, FoundCommand? response)
    {
        SentOutcome.Write(encoder, response?.Outcome);
        response?.Header.Write(encoder);
    }
}
