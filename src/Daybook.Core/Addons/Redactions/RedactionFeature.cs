using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Adds the record of redactions to a model.</summary>
internal sealed class RedactionFeature : IModelFeature
{
    public IJsonTypeInfoResolver Json => RedactedJson.Default;

    public void Describe(ExaminedTypes types) => types.Add(typeof(EventRedacted), isIdentity: false);

    public void AddTypes(BookModelBuilder model) => model.AddEvent(typeof(EventRedacted));
}

[JsonSerializable(typeof(EventRedacted))]
internal sealed partial class RedactedJson : JsonSerializerContext;
