using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>
/// Records a rejection under the id of a command that was not accepted, unless the id has an outcome. A failure or a behavior's
/// rejection leaves no record, so a restored row would be decided again. It responds whether the command was accepted after all.
/// </summary>
internal sealed class CloseIdQuery(PartitionId partition, OutboxEntry entry) : FlagRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)125;
    public const string Reason = "dead-lettered";

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static CloseIdQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadInt32()), OutboxEntry.Parse(decoder.ReadText()));

    /// <inheritdoc cref="RecordRejection"/>
    public static async ValueTask RejectAsync(
        BookClient client, WriteRequest request, CommandOptions options, string reason, CancellationToken cancellationToken)
    {
        var rejected = new OutboxEntry
        {
            Format = OutboxEntry.NewestFormat, Id = request.Id.Value, IsIdGiven = true, Fingerprint = request.Fingerprint,
            At = client.Time.GetUtcNow(), Type = request.Name, Stream = request.First.Stream.Value, Body = "{}"u8.ToArray(),
            Tenant = options.Tenant, User = options.User, CorrelationId = options.CorrelationId, CausationId = options.CausationId,
            Headers = TenantScope.Of(options).Qualify(CommandOptions.None).Headers, Rejection = reason,
        };
        await client.Partitions.QueryAsync(new CloseIdQuery(client.Partitions.Map.Of(request.First.Stream), rejected), cancellationToken)
            .ConfigureAwait(false);
    }

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteInt32(Partition.Value);
        encoder.WriteText(entry.ToJson());
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var options = entry.Scope().Qualify(new CommandOptions // without headers, which may be personal
        {
            Tenant = entry.Tenant, User = entry.User, CorrelationId = entry.CorrelationId, CausationId = entry.CausationId,
            CausedAt = entry.Cause().ToUnixTimeSeconds(),
        });
        try
        {
            var outcome = await owner.SendAsync(new RejectingRequest(entry, options), cancellationToken).ConfigureAwait(false);
            return outcome is Outcome.InDoubt doubt ? throw new InDoubtException(ErrorCode.Unavailable, doubt.Cause)
                : outcome is Outcome.Accepted && (!entry.IsIdGiven || entry.Fingerprint != 0);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return false;
        }
    }

    /// <summary>It needs neither the command's type nor a state, since either may be why the command failed.</summary>
    private sealed class RejectingRequest(OutboxEntry failed, CommandOptions options) : WriteRequest(new CommandId(failed.Id), options)
    {
        public override Target First { get; } = new(new StreamId(failed.Stream), null!, false);

        public override bool NeedsState => false;

        public override ulong Fingerprint { get; } = failed.Fingerprint;

        public override string Name { get; } = failed.Type.Split('[')[0].Split('.', '+')[^1];

        public override Decision Decide(ReadOnlySpan<StreamState> states, CommandContext context) =>
            Decision.Reject(failed.Rejection ?? Reason);

        public override void Write(RecordEncoder encoder, EventCodec codec) =>
            throw new InvalidOperationException("The request is created in the process that owns its partition.");
    }
}
