using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>The response to a <see cref="ReachRpc"/>.</summary>
/// <param name="Lead">The partition that leads the build, as far as the asked process knows.</param>
/// <param name="Stored">What <see cref="IBuild.ReachAsync"/> has returned; null if that process does not run the build.</param>
internal readonly record struct Reached(PartitionId Lead, JournalOffset[]? Stored);

/// <summary>
/// Waits at the owner of a lead partition until readers see some commands, or all that were acknowledged so far, from level 0.7.0 on. For
/// the second, the lead asks the owners, so the queries of all processes share its rounds.
/// </summary>
/// <param name="lead">The partition.</param>
/// <param name="projection">The projection. Its version may be <see cref="BuildCall.Current"/>.</param>
/// <param name="target">A target that is not resolved.</param>
internal sealed class ReachRpc(PartitionId lead, ProjectionId projection, BuildTarget target) : RpcRequest<Reached>(RpcKind.Reach, lead)
{
    public override bool Writes => false;

    /// <summary>An attempt that began again would have a later target, which a build that lags might never reach.</summary>
    public override bool MayBeSlow => true;

    public static ReachRpc Read(ref RecordDecoder decoder)
    {
        var lead = new PartitionId(decoder.ReadCount());
        var projection = new ProjectionId(decoder.ReadText(), decoder.ReadCount());
        var kind = decoder.ReadByte() == (byte)TargetKind.Now ? TargetKind.Now : TargetKind.Commands;
        var confirms = decoder.ReadByte() == 1;
        var outcomes = new List<Position>();
        while (!decoder.AtEnd)
            outcomes.Add(SentOutcome.ReadPosition(ref decoder));
        return new(lead, projection, new(kind, outcomes) { Confirms = confirms });
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(projection.Name);
        encoder.WriteVarint(projection.Version);
        encoder.WriteByte((byte)target.Kind);
        encoder.WriteByte(target.Confirms ? (byte)1 : (byte)0);
        foreach (var outcome in target.Positions)
        {
            encoder.WriteVarint(outcome.Partition.Value);
            encoder.WriteVarint(outcome.Offset.Value);
        }
    }

    public override ValueTask<Reached> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        owner.Router.OwnerOf(Partition);
        foreach (var outcome in target.Positions)
            RequestCheck.Partition(outcome.Partition, owner.Map.Count);
        return owner.Builds.ReachAsync(Partition, projection, target, cancellationToken);
    }

    public override Reached ReadResponse(ref RecordDecoder decoder)
    {
        var named = new PartitionId(decoder.ReadCount());
        if (decoder.ReadByte() == 0)
            return new(named, null);
        var stored = new List<JournalOffset>();
        while (!decoder.AtEnd)
            stored.Add(new JournalOffset(decoder.ReadVarint()));
        return new(named, [.. stored]);
    }

    protected override void WriteResponse(RecordEncoder encoder, Reached response)
    {
        encoder.WriteVarint(response.Lead.Value);
        encoder.WriteByte(response.Stored is null ? (byte)0 : (byte)1);
        foreach (var offset in response.Stored ?? [])
            encoder.WriteVarint(offset.Value);
    }
}
