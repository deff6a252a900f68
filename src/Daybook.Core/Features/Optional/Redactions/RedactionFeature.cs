using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Replaces fields of stored events.</summary>
internal sealed class RedactionFeature : BookFeature, IModelFeature
{
    public override IEnumerable<RequestType> Requests =>
    [
        new(SurveyQuery.Number, SurveyQuery.Read),
        new(KeptEventsQuery.Number, KeptEventsQuery.Read),
        new(ForceRedactionsQuery.Number, ForceRedactionsQuery.Read),
    ];

    public IJsonTypeInfoResolver Json => RedactedJson.Default;

    public override IModelFeature NewModelPart() => this;

    public override void Attach(Book book, FeatureParts parts) => book.Removals.Kinds.Add(
        RedactionPlan.Kind, (order, context) => new PartitionRedaction(new(RedactionPlan.Parse(order.Content), context), order.Force));

    public void Describe(ExaminedTypes types) => types.Add(typeof(EventRedacted), isIdentity: false);

    public void AddTypes(BookModelBuilder model) => model.AddEvent(typeof(EventRedacted));
}

[JsonSerializable(typeof(EventRedacted))]
internal sealed partial class RedactedJson : JsonSerializerContext;
