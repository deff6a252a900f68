using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads the tagged events that a deleted aggregate keeps for others, which a read of its stream does not show.</summary>
/// <param name="partition">The stream's partition.</param>
/// <param name="stream">The stream.</param>
/// <param name="command">The command whose events are wanted.</param>
/// <param name="ticks">Its time. An import may have given a copy another id.</param>
internal sealed class KeptEventsQuery(PartitionId partition, StreamId stream, CommandId command, long ticks)
    : RpcRequest<List<RecordedEvent>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)116;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static KeptEventsQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadStream(), new CommandId(decoder.ReadGuid()), decoder.ReadVarint());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        encoder.WriteGuid(command.Value);
        encoder.WriteVarint(ticks);
    }

    /// <returns>The events, newest first.</returns>
    public override ValueTask<List<RecordedEvent>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(ReadAsync, owner, cancellationToken);

    public override List<RecordedEvent> ReadResponse(ref RecordDecoder decoder) => EventsRpc.ReadPage(ref decoder, Partition, stream);

    protected override void WriteResponse(RecordEncoder encoder, List<RecordedEvent> response) => EventsRpc.WritePage(encoder, response);

    private async ValueTask<List<RecordedEvent>> ReadAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var (local, view) = await owner.LookAsync(new ReadRequest(stream, null) { ShowsDeleted = true }, cancellationToken)
            .ConfigureAwait(false);
        return await local.Reads.Streams.BackwardsAsync(stream.Value, view, view.Version, cancellationToken).UntilTruncated()
            .Where(each => each.Tags is not null && (each.Metadata.CommandId == command || each.Metadata.Time.UtcTicks == ticks))
            .ToListAsync(cancellationToken).ConfigureAwait(false);
    }
}
