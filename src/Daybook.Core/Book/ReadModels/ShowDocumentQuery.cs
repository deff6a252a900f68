using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>What the owner of a partition has found under a document's key.</summary>
/// <param name="Json">The document; null if there is none.</param>
/// <param name="Note">What an operator should know about the result; null for nothing.</param>
/// <param name="IsPartial">Whether the owner's sink has only what its own partitions have written.</param>
/// <param name="WhyUnreadable">Why the read model cannot be read yet; null if it can. As an error, it would be retried until a timeout.
/// </param>
internal sealed record ShownDocument(string? Json, string? Note, bool IsPartial, string? WhyUnreadable = null);

/// <summary>Reads a document for an operator. An owner does that, because a client of silos may lack the read model, and may not know
/// which events have personal data.</summary>
/// <param name="partition">Any partition.</param>
/// <param name="projection">The name of the projection.</param>
/// <param name="key">The stored key, so with the prefix of its tenant.</param>
internal sealed class ShowDocumentQuery(PartitionId partition, string projection, string key) : RpcRequest<ShownDocument>(Number, partition)
{
    public const RpcKind Number = (RpcKind)79;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static ShowDocumentQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadText(), decoder.ReadText());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(projection);
        encoder.WriteText(key);
    }

    public override async ValueTask<ShownDocument> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        try
        {
            return await new OperatorDocuments((BookProjections)owner.Projections, owner.Models)
                .FindAsync(projection, key, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Unavailable)
        {
            return new ShownDocument(null, null, IsPartial: false, e.Message);
        }
    }

    public override ShownDocument ReadResponse(ref RecordDecoder decoder) =>
        new(OrNull(decoder.ReadText()), OrNull(decoder.ReadText()), decoder.ReadByte() == 1, OrNull(decoder.ReadText()));

    protected override void WriteResponse(RecordEncoder encoder, ShownDocument response)
    {
        encoder.WriteText(response.Json ?? "");
        encoder.WriteText(response.Note ?? "");
        encoder.WriteByte(response.IsPartial ? (byte)1 : (byte)0);
        encoder.WriteText(response.WhyUnreadable ?? "");
    }

    private static string? OrNull(string text) => text.Length == 0 ? null : text;
}
