using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>How far the unique values of a book have their claims.</summary>
/// <param name="Format">The format of the record. It stays 1, because 0.2.0 must read the record in order to delete it.</param>
/// <param name="Build">The <see cref="UniqueCode.BuildOf"/> for which all values have their claims; empty if there is none.</param>
internal sealed record BackfilledBuild(int Format, string Build) : ICheckRecord
{
    /// <summary>The progress by category; null in a record of 0.2.0, which ignores this member.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, CategoryBackfill>? Categories { get; init; }

    public bool IsWhole() => Categories?.Values.All(category => category is { Next: null or { Partition: >= 0 }, Unlisted: >= 0 }
        && category.Conflicting.All(name => name is { Length: > 0 and <= StreamId.MaxLength } && !name.Any(char.IsControl))) != false;
}

/// <summary>The backfill of one category.</summary>
/// <param name="Run">Tells it from an earlier one for the same rules, whose progress another release has made worthless.</param>
/// <param name="Rules">A hash of each unique property.</param>
/// <param name="Next">Where it continues; null once it is complete.</param>
/// <param name="Conflicting">The first aggregates that have a conflict.</param>
/// <param name="Unlisted">How many conflicts other aggregates have.</param>
internal sealed record CategoryBackfill(Guid Run, string[] Rules, BackfillPlace? Next, string[] Conflicting, long Unlisted)
{
    public static CategoryBackfill Begin(Guid run, string[] rules) => new(run, rules, BackfillPlace.Start, [], 0);
}

/// <summary>A place in the streams of a category, in the order of their partitions and then of their names.</summary>
/// <param name="Partition">All earlier partitions are done.</param>
/// <param name="After">In this partition, so are all names up to this one.</param>
internal sealed record BackfillPlace(int Partition, string After)
{
    public static BackfillPlace Start { get; } = new(0, "");

    public bool IsAfter(BackfillPlace other) =>
        Partition != other.Partition ? Partition > other.Partition : HeadKeys.Compare(After, other.After) > 0;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackfilledBuild))]
internal sealed partial class BackfillJson : JsonSerializerContext;
