using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The content of an order to delete aggregates. The layout is in docs/internals/journal-format.md.</summary>
/// <param name="Streams">Their stored names, in ordinal order.</param>
/// <param name="User">The operator; null for code.</param>
/// <param name="At">When the order was given.</param>
internal sealed record DeletionPlan(string[] Streams, string? User, DateTimeOffset At)
{
    public const string Kind = "aggregate deletion";

    /// <inheritdoc cref="RemovalOrder.Force"/>
    [JsonIgnore]
    public bool Force { get; init; }

    /// <summary>The consumers that may be waiting for the order, by <see cref="Backlog.Name"/>. Written from level 0.7.0 on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Callers { get; init; }

    public static DeletionPlan Parse(string content) => JsonSerializer.Deserialize(content, DeletionPlanJson.Default.DeletionPlan)!;

    /// <summary>Orders for the same aggregates have the same id, so a repeated call joins the first.</summary>
    public RemovalOrder ToOrder() => new($"aggregates-{CommandId.From(Kind, string.Join('\n', Streams)).Value:N}", Kind,
        JsonSerializer.Serialize(this, DeletionPlanJson.Default.DeletionPlan)) { Force = Force };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(DeletionPlan))]
internal sealed partial class DeletionPlanJson : JsonSerializerContext;
