using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Lists, suspends and deletes tenants.</summary>
internal sealed class OffboardingFeature : BookFeature, IModelFeature, IHasQueries
{
    public override IEnumerable<RequestType> Requests =>
    [
        new(TenantOrderQuery.Number, TenantOrderQuery.Read),
        new(TenantStepQuery.Number, TenantStepQuery.Read),
        new(TenantNamesQuery.Number, TenantNamesQuery.Read),
        new(TenantSearchQuery.Number, TenantSearchQuery.Read),
    ];

    public IEnumerable<Query> Queries => [TenantOperations.List];

    public IJsonTypeInfoResolver Json => OffboardingJson.Default;

    public override IModelFeature NewModelPart() => this;

    public override void Attach(Book book, FeatureParts parts)
    {
        var tenants = new OffboardingBook(
            book.Checked, book.Storage, book.Engine.Router, new TenantConsumers(book.Running, book))
        {
            IsFinalizedAsync = book.Level.IsFinalizedAsync,
        };
        var manager = parts.Services.Add(new TenantManager(tenants, parts.Jobs));
        parts.Services.Add<StreamGate>(tenants.Closed);
        parts.Arriving.Add(token => tenants.Records.RefreshAsync(tenants.Closed, token));
        parts.Owned.Add(manager.Owned);
        book.Removals.Kinds.Add(JournalRemoval.Kind, manager.RemovalFor);
        new SuspensionWatch(tenants).Start(parts.Jobs);
    }

    public void Describe(ExaminedTypes types) => types.Add(typeof(TenantDeleted), isIdentity: true);

    public void AddTypes(BookModelBuilder model) => model.AddEvent(typeof(TenantDeleted));
}

[JsonSerializable(typeof(TenantDeleted))]
internal sealed partial class OffboardingJson : JsonSerializerContext;
