using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The content of an order to forget a data subject. Written from level 0.7.0 on. The layout is in
/// docs/internals/journal-format.md.</summary>
/// <param name="Subject">Its stored name.</param>
internal sealed record ForgettingPlan(string Subject)
{
    public const string Kind = "forgetting";

    public static ForgettingPlan Parse(string content) => JsonSerializer.Deserialize(content, ForgettingJson.Default.ForgettingPlan)!;

    /// <summary>Orders for one subject have the same id, so a repeated call joins the first.</summary>
    public RemovalOrder ToOrder() =>
        new($"{Kind}-{CommandId.From(Kind, Subject).Value:N}", Kind, JsonSerializer.Serialize(this, ForgettingJson.Default.ForgettingPlan));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ForgettingPlan))]
internal sealed partial class ForgettingJson : JsonSerializerContext;
