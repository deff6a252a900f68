using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Has the owner of a partition run a <see cref="PartitionSurvey"/>.</summary>
/// <param name="partition">The partition.</param>
/// <param name="plan">The <see cref="RedactionPlan.ToJson"/>; empty in the probe that 0.6.0 sends before each survey.</param>
internal sealed class SurveyQuery(PartitionId partition, string plan) : RpcRequest<List<Finding>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)103;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static SurveyQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    protected override string Argument => plan;

    public override ValueTask<List<Finding>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(SurveyAsync, owner, cancellationToken);

    public override List<Finding> ReadResponse(ref RecordDecoder decoder)
    {
        var findings = new List<Finding>();
        for (var left = decoder.ReadCount(); left > 0; left--)
        {
            var (place, treatment) = ((Place)decoder.ReadByte(), (Treatment)decoder.ReadByte());
            findings.Add(new(place, treatment, decoder.ReadText()) { More = decoder.ReadVarint() });
            for (var versions = decoder.ReadCount(); versions > 0; versions--)
                findings[^1].Add(decoder.ReadVarint());
        }
        return findings;
    }

    protected override void WriteResponse(RecordEncoder encoder, List<Finding> response) =>
        encoder.WriteList(response, static (encoder, finding) =>
        {
            encoder.WriteByte((byte)finding.Place);
            encoder.WriteByte((byte)finding.Treatment);
            encoder.WriteText(finding.Where);
            encoder.WriteVarint(finding.More);
            encoder.WriteList(finding.Versions, static (encoder, version) => encoder.WriteVarint(version));
        });

    private async ValueTask<List<Finding>> SurveyAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (plan.Length == 0)
            return [];
        var context = new RemovalContext(owner.Removals.Host, Partition);
        var survey = new PartitionSurvey(new RedactionScope(RedactionPlan.Parse(plan), context), owner.Removals.Places);
        return [.. (await survey.RunAsync(context.Owner, cancellationToken).ConfigureAwait(false)).All];
    }
}
