using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Adds the event of a deleted tenant to a model.</summary>
internal sealed class OffboardingFeature : IModelFeature
{
    public IJsonTypeInfoResolver Json => OffboardingJson.Default;

    public void Describe(ExaminedTypes types) => types.Add(typeof(TenantDeleted), isIdentity: true);

    public void AddTypes(BookModelBuilder model) => model.AddEvent(typeof(TenantDeleted));
}

[JsonSerializable(typeof(TenantDeleted))]
internal sealed partial class OffboardingJson : JsonSerializerContext;
