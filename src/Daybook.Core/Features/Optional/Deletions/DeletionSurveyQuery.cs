using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Has the owner of a partition run a <see cref="DeletionSurvey"/>.</summary>
/// <param name="partition">The partition.</param>
/// <param name="streams">The stored names of the aggregates.</param>
/// <param name="searches">True to search the journal, false to look up the aggregates.</param>
internal sealed class DeletionSurveyQuery(PartitionId partition, string[] streams, bool searches)
    : RpcRequest<Dictionary<TraceKey, long>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)115;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static DeletionSurveyQuery Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()), decoder.ReadText().Split('\n', StringSplitOptions.RemoveEmptyEntries),
        decoder.ReadByte() == 1);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(string.Join('\n', streams));
        encoder.WriteByte(searches ? (byte)1 : (byte)0);
    }

    public override ValueTask<Dictionary<TraceKey, long>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(SurveyAsync, owner, cancellationToken);

    public override Dictionary<TraceKey, long> ReadResponse(ref RecordDecoder decoder)
    {
        var found = new Dictionary<TraceKey, long>();
        for (var left = decoder.ReadCount(); left > 0; left--)
            found[new((TraceKind)decoder.ReadByte(), decoder.ReadText(), decoder.ReadText())] = decoder.ReadVarint();
        return found;
    }

    protected override void WriteResponse(RecordEncoder encoder, Dictionary<TraceKey, long> response)
    {
        encoder.WriteVarint(response.Count);
        foreach (var (key, count) in response)
        {
            encoder.WriteByte((byte)key.Kind);
            encoder.WriteText(key.Stream);
            encoder.WriteText(key.Holder);
            encoder.WriteVarint(count);
        }
    }

    private async ValueTask<Dictionary<TraceKey, long>> SurveyAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        owner.Router.OwnerOf(Partition); // its stores are open
        var survey = new DeletionSurvey(streams, new RemovalContext(owner.Removals.Host, Partition));
        if (searches)
            await survey.SearchAsync(cancellationToken).ConfigureAwait(false);
        else
            await survey.LookUpAsync(cancellationToken).ConfigureAwait(false);
        return survey.Found;
    }
}
