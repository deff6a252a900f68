using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>What the process that runs an atomic projection can be asked to do. The numbers cross the network.</summary>
internal enum AtomicOrder : byte
{
    Wait = 1,
    Settle = 2,
    Retry = 3,
    Skip = 4,
    Accept = 5,

    /// <summary>Only in a <see cref="BuildCall"/>.</summary>
    Status = 6,

    /// <summary>For any projection, since 0.6.0.</summary>
    AcceptOrder = 7,
}

/// <summary>The atomic projections of a book. One process runs them for all partitions.</summary>
internal interface IAtomicProjections
{
    /// <summary>False too while the read models are not open.</summary>
    bool IsAtomic(string projection);

    /// <inheritdoc cref="TurnRpc"/>
    ValueTask<SequenceNumber> FinishedAsync(PartitionId partition, TurnCall call, SequenceBound bound, CancellationToken cancellationToken);

    /// <inheritdoc cref="BranchRpc"/>
    ValueTask<int?> DeliverAsync(PartitionId partition, BranchCall call, CancellationToken cancellationToken);

    /// <inheritdoc cref="OrderedBuildRpc"/>
    ValueTask<ProjectionStatus?> CarryOutAsync(BuildCall call, CancellationToken cancellationToken);

    /// <summary>Has an order carried out wherever the projection runs.</summary>
    ValueTask SendAsync(AtomicOrder order, string projection, Position position, CancellationToken cancellationToken);

    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the projection does not run in this process.</exception>
    ValueTask CarryOutAsync(AtomicOrder order, string projection, Position position, CancellationToken cancellationToken);
}

/// <summary>An order about a position of any partition, sent to the owner of the partition on which atomic projections run.</summary>
internal sealed class AtomicRpc(PartitionId lead, AtomicOrder order, string projection, Position position)
    : RpcRequest<bool>(RpcKind.Atomic, lead)
{
    public override bool Writes => order is not (AtomicOrder.Wait or AtomicOrder.Settle);

    public override bool Waits => order is AtomicOrder.Wait or AtomicOrder.Settle;

    public static AtomicRpc Read(ref RecordDecoder decoder)
    {
        var (lead, order, projection) = (new PartitionId(decoder.ReadCount()), (AtomicOrder)decoder.ReadByte(), decoder.ReadText());
        var position = new Position(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint() - 1));
        return order is (>= AtomicOrder.Wait and <= AtomicOrder.Accept) or AtomicOrder.AcceptOrder
            ? new AtomicRpc(lead, order, projection, position)
            : throw new DaybookException(ErrorCode.NewerFormat, $"Order {order} for an atomic projection is unknown to this version.");
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte((byte)order);
        encoder.WriteText(projection);
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value + 1); // the last record of an empty journal is -1
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        Core.Partition.RequestCheck.Partition(position.Partition, owner.Map.Count);
        await ((IAtomicProjections)owner.Projections).CarryOutAsync(order, projection, position, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public override bool ReadResponse(ref RecordDecoder decoder) => true;

    protected override void WriteResponse(RecordEncoder encoder, bool response)
    {
    }
}
