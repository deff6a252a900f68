using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>What a node of a spread book tells the others about itself. It travels as JSON; unknown members are ignored.</summary>
internal sealed record NodeStatus
{
    /// <summary>The id of its book; null until it has opened and probed its store.</summary>
    public Guid? Book { get; init; }

    /// <inheritdoc cref="NodeProbe.Location"/>
    public string? Location { get; init; }

    /// <inheritdoc cref="SinkProbe.Location"/>
    public string? Sink { get; init; }

    /// <inheritdoc cref="SinkProbe.Mark"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? SinkMark { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SinkMatch SinkMatch { get; init; }

    /// <summary>Whether it has found that the cluster serves this book.</summary>
    public bool IsAdmitted { get; init; }

    /// <inheritdoc cref="ServingWatch.IsProven"/>
    public bool IsProven { get; init; }

    public bool HasWithdrawn { get; init; }

    public Impairment Impairment { get; init; }

    /// <summary>The categories for which it has a state.</summary>
    public IReadOnlyList<string>? Categories { get; init; }

    /// <summary>The categories that the book had recorded when the node opened it, and that the node neither has nor retires.</summary>
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>Identifies its unique properties; null in Daybook 0.6.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unique { get; init; }

    /// <summary>The bits of its claims; null until it has probed its store.</summary>
    public byte[]? Claimed { get; init; }

    /// <summary>Its <see cref="BuildLeads"/>; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int[]? Leads { get; init; }

    /// <summary>The <see cref="Assignment.Generation"/> that it has read last.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Generation { get; init; }

    /// <summary>The <see cref="Assignment.Digest"/> of the assignment that it acts on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong Plan { get; init; }

    /// <summary>The status of this process, which must have been probed.</summary>
    public static NodeStatus Of(BookNode node, BookModel model)
    {
        var (serving, known) = (node.Serving, model.Shapes.Known);
        string[] categories = [.. model.Aggregates.Select(aggregate => aggregate.Category)];
        return new NodeStatus
        {
            Book = node.Book, Location = serving.Location, IsProven = serving.IsProven, HasWithdrawn = serving.Candidacy.Why is not null,
            Impairment = serving.Impairment, Categories = categories, Claimed = node.Claims.Bits.ToArray(),
            Missing = [.. known.Categories.Keys.Except(categories).Except(known.Retired)], Sink = serving.Sink.Location,
            SinkMark = serving.Sink.Mark,
            Unique = [.. model.Aggregates.SelectMany(each => each.Unique?.Rules ?? []).Select(rule => rule.Naming).OfType<string>()],
        };
    }

    /// <exception cref="JsonException">The bytes are damaged.</exception>
    public static NodeStatus Read(byte[] bytes) =>
        JsonSerializer.Deserialize(bytes, NodeStatusJson.Default.NodeStatus) ?? throw new JsonException("The status of a node is null.");

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, NodeStatusJson.Default.NodeStatus);

    /// <summary>Whether it owns a partition or waits for it.</summary>
    public bool Wants(PartitionId partition) => Claimed is { } bits && new Claims(bits)[partition.Value] != Claim.None;

    public bool Owns(PartitionId partition) => Claimed is { } bits && new Claims(bits)[partition.Value] == Claim.Owning;

    public bool HasBookOf(NodeStatus other) =>
        Book == other.Book && (Location is null || other.Location is null || Location == other.Location);

    /// <summary>The categories that it misses and the other one has.</summary>
    public IEnumerable<string> Lacks(NodeStatus other) => Missing is [_, ..] ? Missing.Intersect(other.Categories ?? []) : [];
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(NodeStatus))]
internal sealed partial class NodeStatusJson : JsonSerializerContext;
