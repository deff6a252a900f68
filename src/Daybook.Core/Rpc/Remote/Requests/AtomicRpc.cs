using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>What the process that runs an ordered build can be asked to do. The numbers cross the network.</summary>
internal enum RunnerCommand : byte
{
    Wait = 1,
    Settle = 2,
    Retry = 3,
    Skip = 4,
    Accept = 5,

    /// <summary>Only in a <see cref="BuildCall"/>.</summary>
    Status = 6,

    /// <summary>For any projection.</summary>
    AcceptOrder = 7,
}

/// <summary>The calls to the consumers of a process that are about more than one partition.</summary>
internal interface IRunningBuilds
{
    /// <inheritdoc cref="LeadRpc"/>
    PartitionId LeadOf(string projection);

    /// <inheritdoc cref="TurnRpc"/>
    ValueTask<SequenceNumber> FinishedAsync(PartitionId partition, TurnCall call, SequenceBound bound, CancellationToken cancellationToken);

    /// <inheritdoc cref="BranchRpc"/>
    ValueTask<int?> DeliverAsync(PartitionId partition, BranchCall call, CancellationToken cancellationToken);

    /// <inheritdoc cref="OrderedBuildRpc"/>
    ValueTask<ProjectionStatus?> CarryOutAsync(BuildCall call, CancellationToken cancellationToken);

    /// <inheritdoc cref="ReachRpc"/>
    ValueTask<Reached> ReachAsync(PartitionId asked, ProjectionId projection, BuildTarget target, CancellationToken token);

    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the projection does not run in this process.</exception>
    ValueTask CarryOutAsync(RunnerCommand command, string projection, Position position, CancellationToken cancellationToken);
}

/// <summary>A command about a position of any partition, sent to the owner of the first. This release sends only
/// <see cref="RunnerCommand.AcceptOrder"/>; 0.6.0 sends the others for its projections with <c>Atomic</c>.</summary>
internal sealed class AtomicRpc(PartitionId lead, RunnerCommand command, string projection, Position position)
    : ActionRpc(RpcKind.Atomic, lead)
{
    public override bool Writes => command is not (RunnerCommand.Wait or RunnerCommand.Settle);

    public override bool Waits => command is RunnerCommand.Wait or RunnerCommand.Settle;

    public static AtomicRpc Read(ref RecordDecoder decoder)
    {
        var (lead, command, projection) = (new PartitionId(decoder.ReadCount()), (RunnerCommand)decoder.ReadByte(), decoder.ReadText());
        var position = new Position(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint() - 1));
        return command is (>= RunnerCommand.Wait and <= RunnerCommand.Accept) or RunnerCommand.AcceptOrder
            ? new AtomicRpc(lead, command, projection, position)
            : throw new DaybookException(ErrorCode.NewerFormat, $"Command {command} for an atomic projection is unknown to this version.");
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte((byte)command);
        encoder.WriteText(projection);
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value + 1); // the last record of an empty journal is -1
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        Core.Partition.RequestCheck.Partition(position.Partition, owner.Map.Count);
        await owner.Builds.CarryOutAsync(command, projection, position, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
