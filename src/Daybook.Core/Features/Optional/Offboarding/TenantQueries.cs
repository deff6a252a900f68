using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <inheritdoc cref="TenantManager.OrderAsync"/>
internal sealed class TenantOrderQuery(TenantOrder order, string? tenant)
    : JsonRpc<IReadOnlyList<TenantStatus>>(Number, TenantManager.Lead, TenantStatusJson.Default.IReadOnlyListTenantStatus)
{
    public const RpcKind Number = (RpcKind)110;

    public override bool Writes => order is not (TenantOrder.Look or TenantOrder.Wait);

    public override bool Waits => order == TenantOrder.Wait;

    public override bool MayBeSlow => !Waits;

    public static TenantOrderQuery Read(ref RecordDecoder decoder) =>
        new((TenantOrder)decoder.ReadByte(), decoder.ReadText() is { Length: > 0 } name ? name : null);

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteByte((byte)order);
        encoder.WriteText(tenant ?? "");
    }

    public override ValueTask<IReadOnlyList<TenantStatus>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(
            (name, token) => owner.Features.Get<TenantManager>().OrderAsync(order, name, token), tenant, cancellationToken);
}

/// <summary>Has the owner of a partition take one step of a suspension or deletion.</summary>
internal sealed class TenantStepQuery(PartitionId partition, TenantStep step, string tenant) : RpcRequest<long>(Number, partition)
{
    public const RpcKind Number = (RpcKind)111;

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static TenantStepQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), (TenantStep)decoder.ReadByte(), decoder.ReadText());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte((byte)step);
        encoder.WriteText(tenant);
    }

    public override ValueTask<long> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(
            (name, token) => owner.Features.Get<TenantManager>().StepAsync(Partition, step, name, token), tenant, cancellationToken);

    public override long ReadResponse(ref RecordDecoder decoder) => decoder.ReadInt64();

    protected override void WriteResponse(RecordEncoder encoder, long response) => encoder.WriteInt64(response);
}

/// <inheritdoc cref="TenantManager.NamesAsync"/>
internal sealed class TenantNamesQuery(PartitionId partition) : RpcRequest<IReadOnlyCollection<string>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)112;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static TenantNamesQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<IReadOnlyCollection<string>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(
            (id, token) => owner.Features.Get<TenantManager>().NamesAsync(id, token), Partition, cancellationToken);

    public override IReadOnlyCollection<string> ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadText().Split('/', StringSplitOptions.RemoveEmptyEntries);

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyCollection<string> response) =>
        encoder.WriteText(string.Join('/', response));
}

/// <summary>Asks the owner of a partition whether it has anything of one tenant.</summary>
internal sealed class TenantSearchQuery(PartitionId partition, TenantSearch search, string tenant) : FlagRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)127;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static TenantSearchQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), (TenantSearch)decoder.ReadByte(), decoder.ReadText());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte((byte)search);
        encoder.WriteText(tenant);
    }

    public override ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(
            (name, token) => owner.Features.Get<TenantManager>().HasAsync(Partition, search, name, token), tenant, cancellationToken);
}
