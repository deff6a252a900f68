using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Deletes single aggregates for good.</summary>
internal sealed class DeletionFeature : BookFeature, IModelFeature, IHasQueries
{
    public override IEnumerable<RequestType> Requests => [new(DeletionSurveyQuery.Number, DeletionSurveyQuery.Read)];

    public IEnumerable<Query> Queries => [StreamDeletion.OfStream];

    public IJsonTypeInfoResolver Json => DeletionNoticeJson.Default;

    public override IModelFeature NewModelPart() => this;

    public override void Attach(Book book, FeatureParts parts)
    {
        var host = book.Removals.Host;
        parts.Arriving.Add(token => new TombstoneRecords(host.Storage.Value!.Coordinator).RefreshAsync(host.Services.Tombstones, token));
        parts.Places.Add(new UnusedKeys(book));
        book.Removals.Kinds.Add(
            DeletionPlan.Kind, (order, context) => new AggregateRemoval(order, DeletionPlan.Parse(order.Content), context));
    }

    public void Describe(ExaminedTypes types)
    {
        types.Add(typeof(AggregateDeleted), isIdentity: true);
        types.Add(typeof(EventDeleted), isIdentity: true);
    }

    public void AddTypes(BookModelBuilder model)
    {
        model.AddEvent(typeof(AggregateDeleted));
        model.AddEvent(typeof(EventDeleted));
    }
}

[JsonSerializable(typeof(AggregateDeleted))]
[JsonSerializable(typeof(EventDeleted))]
internal sealed partial class DeletionNoticeJson : JsonSerializerContext;
