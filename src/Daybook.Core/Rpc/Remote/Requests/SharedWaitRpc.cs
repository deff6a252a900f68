using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>
/// What 0.6.0 sends in place of a <see cref="ReachRpc"/>. The response says for each command whether readers see it. It is empty if this
/// process does not run the build.
/// </summary>
internal sealed class SharedWaitRpc(PartitionId lead, ProjectionId projection, IReadOnlyList<Position> outcomes)
    : RpcRequest<bool[]>(RpcKind.SharedWait, lead)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static SharedWaitRpc Read(ref RecordDecoder decoder)
    {
        var lead = new PartitionId(decoder.ReadCount());
        var projection = new ProjectionId(decoder.ReadText(), decoder.ReadCount());
        var outcomes = new List<Position>();
        do
            outcomes.Add(new Position(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint() - 1)));
        while (!decoder.AtEnd);
        return new(lead, projection, outcomes);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(projection.Name);
        encoder.WriteVarint(projection.Version);
        foreach (var outcome in outcomes)
        {
            encoder.WriteVarint(outcome.Partition.Value);
            encoder.WriteVarint(outcome.Offset.Value + 1); // the last record of an empty journal is -1
        }
    }

    public override async ValueTask<bool[]> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        foreach (var outcome in outcomes)
            RequestCheck.Partition(outcome.Partition, owner.Map.Count);
        var reached = await owner.Builds.ReachAsync(Partition, projection, new(TargetKind.Commands, outcomes), cancellationToken)
            .ConfigureAwait(false);
        return reached.Stored is null ? [] : [.. outcomes.Select(static _ => true)];
    }

    public override bool[] ReadResponse(ref RecordDecoder decoder)
    {
        var areShown = new bool[decoder.AtEnd ? 0 : outcomes.Count];
        for (var i = 0; i < areShown.Length; i++)
            areShown[i] = decoder.ReadByte() != 0;
        return areShown;
    }

    protected override void WriteResponse(RecordEncoder encoder, bool[] response)
    {
        foreach (var isShown in response)
            encoder.WriteByte(isShown ? (byte)1 : (byte)0);
    }
}
