using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>The outcome of a command with the header of its record; null if the partition does not remember it.</summary>
internal sealed class CommandQuery(PartitionId partition, CommandId id) : RpcRequest<LoggedCommand?>(Number, partition)
{
    public const RpcKind Number = (RpcKind)106;

    public override bool Writes => false;

    public static CommandQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new CommandId(decoder.ReadGuid()));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteGuid(id.Value);
    }

    /// <summary>The outcome comes first, because it waits until the record is durable.</summary>
    public override async ValueTask<LoggedCommand?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (await owner.AskAsync(Partition, new OutcomeRequest(id), cancellationToken).ConfigureAwait(false) is not { } outcome)
            return null;
        var inspection = new InspectRequest<Location?>(machine => machine.State.Commands.Find(id));
        var at = await owner.AskAsync(Partition, inspection, cancellationToken).ConfigureAwait(false);
        var found = await owner.Router.Closing
            .EndsAsync((place, token) => owner.Router.OwnerOf(Partition).Reads.FindAsync(id, place, token), at, cancellationToken)
            .ConfigureAwait(false);
        return found is null ? null : LoggedCommand.Of(default, found.Header, outcome);
    }

    public override LoggedCommand? ReadResponse(ref RecordDecoder decoder) => SentRecords.Read(ref decoder) is [var found] ? found : null;

    protected override void WriteResponse(RecordEncoder encoder, LoggedCommand? response) =>
        SentRecords.Write(encoder, response is null ? [] : [response]);
}
