using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Asks a partition for the outcome and the header that it has recorded under a command id.</summary>
internal sealed class RecordedCommandRpc(PartitionId partition, CommandId id, long causedAt)
    : IdRpc<FoundCommand?>(RpcKind.RecordedCommand, partition)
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

    public static async ValueTask<FoundCommand?> FindAsync(PartitionOwner owner, CommandId id, long causedAt)
    {
        var locating = new LocateRequest(id);
        owner.Post(locating);
        return await owner.Reads.FindForRetryAsync(id, await locating.Task.ConfigureAwait(false), causedAt).ConfigureAwait(false);
    }

    public static FoundCommand? ReadFound(ref RecordDecoder decoder, CommandId id) =>
        SentOutcome.Read(ref decoder, id) is { } outcome ? new FoundCommand(outcome, CommandHeader.Read(ref decoder)) : null;

    public static void WriteFound(RecordEncoder encoder, FoundCommand? found)
    {
        SentOutcome.Write(encoder, found?.Outcome);
        found?.Header.Write(encoder);
    }

    public override ValueTask<FoundCommand?> RunAsync(PartitionRouter router) => FindAsync(router.OwnerOf(Partition), id, causedAt);

    public override FoundCommand? ReadResponse(ref RecordDecoder decoder) => ReadFound(ref decoder, id);

    protected override void WriteResponse(RecordEncoder encoder, FoundCommand? response) => WriteFound(encoder, response);
}
