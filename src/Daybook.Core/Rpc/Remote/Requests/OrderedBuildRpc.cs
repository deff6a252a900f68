using Daybook.Core.Common;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>What a partition asks of the runner of a build that follows the book's order.</summary>
internal sealed record BuildCall(ProjectionId Projection, int Build, RunnerCommand Command, Position Position)
{
    /// <summary>As a version or a build: the one that the lead's readers see.</summary>
    public const int Current = 0;

    /// <summary>Whether it waits for the whole command at the position. Only 0.6.0 sends that.</summary>
    public bool IsForCommand => Build == Current && Command == RunnerCommand.Wait;
}

/// <summary>Carries a <see cref="BuildCall"/> to the owner of the lead partition. The response is the build's status on the position's
/// partition; null if that process does not run the build.</summary>
internal sealed class OrderedBuildRpc(PartitionId lead, BuildCall call) : RpcRequest<ProjectionStatus?>(RpcKind.OrderedBuild, lead)
{
    public override bool Writes => call.Command is RunnerCommand.Retry or RunnerCommand.Skip or RunnerCommand.Accept;

    public override bool Waits => call.Command is RunnerCommand.Wait or RunnerCommand.Settle;

    public static OrderedBuildRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), new BuildCall(
        new ProjectionId(decoder.ReadText(), decoder.ReadCount()), decoder.ReadCount(), (RunnerCommand)decoder.ReadByte(),
        new Position(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint() - 1))));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(call.Projection.Name);
        encoder.WriteVarint(call.Projection.Version);
        encoder.WriteVarint(call.Build);
        encoder.WriteByte((byte)call.Command);
        encoder.WriteVarint(call.Position.Partition.Value);
        encoder.WriteVarint(call.Position.Offset.Value + 1); // the last record of an empty journal is -1
    }

    public override ValueTask<ProjectionStatus?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        Core.Partition.RequestCheck.Partition(call.Position.Partition, owner.Map.Count);
        return owner.Builds.CarryOutAsync(call, cancellationToken);
    }

    public override ProjectionStatus? ReadResponse(ref RecordDecoder decoder)
    {
        if (decoder.AtEnd)
            return null;
        var status = SentBuildStatus.Read(ref decoder, call.Projection, call.Build, call.Position.Partition);
        return decoder.AtEnd ? status : SentBuildStatus.ReadParked(ref decoder, status);
    }

    protected override void WriteResponse(RecordEncoder encoder, ProjectionStatus? response)
    {
        if (response is not null)
            SentBuildStatus.Write(encoder, response);
        if (response?.ParkedAt is { } parked)
            SentBuildStatus.WriteParked(encoder, parked);
    }
}
