using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The next event of a side effect that runs in the book's order.</summary>
/// <param name="Effect">The name of the side effect.</param>
/// <param name="Asker">The event's partition.</param>
/// <param name="Place">Its place in the order.</param>
internal sealed record TurnCall(string Effect, PartitionId Asker, SequenceNumber Place);

/// <summary>Waits until a side effect has finished a partition's events before a <see cref="TurnCall"/>. The response is the last place
/// that the asker may deliver without asking again.</summary>
internal sealed class TurnRpc(PartitionId partition, TurnCall call) : RpcRequest<SequenceNumber>(RpcKind.Turn, partition)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static TurnRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new(decoder.ReadText(), new PartitionId(decoder.ReadCount()), decoder.ReadSequence()));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(call.Effect);
        encoder.WriteVarint(call.Asker.Value);
        encoder.WriteSequence(call.Place);
    }

    public override async ValueTask<SequenceNumber> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var owned = owner.Router.OwnerOf(Partition);
        var bound = call.Place.IsStored
            ? await owned.Sequencer.BoundAsync(call.Place, cancellationToken).ConfigureAwait(false)
            : new SequenceBound(owned.Feed.Head, call.Place);
        return await owner.Builds.FinishedAsync(Partition, call, bound, cancellationToken).ConfigureAwait(false);
    }

    public override SequenceNumber ReadResponse(ref RecordDecoder decoder) => decoder.ReadSequence();

    protected override void WriteResponse(RecordEncoder encoder, SequenceNumber response) => encoder.WriteSequence(response);
}
