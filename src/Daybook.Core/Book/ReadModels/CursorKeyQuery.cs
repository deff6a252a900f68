using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Gets the key of the book's cursors for a client of silos, which has no store. Null below level 0.7.0.</summary>
internal sealed class CursorKeyQuery(PartitionId partition) : RpcRequest<byte[]?>(Number, partition)
{
    public const RpcKind Number = (RpcKind)170;

    public override bool Writes => false;

    public static CursorKeyQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    /// <summary>Owners of an earlier release do not know the request, so it is sent only to a finalized book.</summary>
    public static ValueTask<byte[]?> AskAsync(BookClient client, CancellationToken cancellationToken) =>
        client.IsFinalized ? client.Partitions.QueryAsync(new CursorKeyQuery(default), cancellationToken) : default;

    public override async ValueTask<byte[]?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var key = ((BookProjections)owner.Projections).Models.Plan.Site.Cursors;
        return (await key.CipherAsync(cancellationToken).ConfigureAwait(false))?.Secret;
    }

    public override byte[]? ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadBytes() is { IsEmpty: false } key ? key.ToArray() : null;

    protected override void WriteResponse(RecordEncoder encoder, byte[]? response) => encoder.WriteBytes(response);
}
