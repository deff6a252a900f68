using System.Globalization;
using System.Text.Json.Serialization;

namespace Daybook.Core.Features;

/// <summary>What the places of one partition, or of all, have said about a removal.</summary>
internal sealed class RemovalFindings : IRemovalFindings
{
    public List<string> Refusals { get; init; } = [];

    public List<string> Obstacles { get; init; } = [];

    public List<string> Unreached { get; init; } = [];

    /// <summary>How many things of each kind are deleted or changed.</summary>
    public Dictionary<string, long> Counts { get; init; } = [];

    /// <summary>Whether any reaction, outlet or subscription could be owed an event that is deleted.</summary>
    public bool HasConsumers { get; set; }

    public void Refuse(string sentence) => Refusals.Add(sentence);

    public void Blocks(string sentence) => Obstacles.Add(sentence);

    public void Remains(string sentence) => Unreached.Add(sentence);

    public void Count(string kind, long count = 1) => Counts[kind] = Counts.GetValueOrDefault(kind) + count;

    public void Add(RemovalFindings other)
    {
        Refusals.AddRange(other.Refusals);
        Obstacles.AddRange(other.Obstacles);
        Unreached.AddRange(other.Unreached);
        HasConsumers |= other.HasConsumers;
        foreach (var (kind, count) in other.Counts)
            Count(kind, count);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the removal must not start.</exception>
    public void Require(bool force)
    {
        if (Refusals.Concat(force ? [] : Obstacles).Distinct().ToList() is not [_, ..] reasons)
            return;
        throw new DaybookException(ErrorCode.InvalidArgument, $"{string.Join(' ', reasons)} Nothing was changed." + (Refusals.Count > 0 ? ""
            : " Fix that and try again. To proceed anyway, set Force in the call's options, or pass --force to the tool."));
    }

    /// <summary>The <see cref="Counts"/> as sentences.</summary>
    public string[] Removed() => [.. Counts.OrderBy(each => each.Key, StringComparer.Ordinal)
        .Select(each => string.Create(CultureInfo.InvariantCulture, $"{each.Key}: {each.Value}."))];

    /// <summary>What a removal that has passed <see cref="Require"/> leaves out.</summary>
    public string[] Unreachable() => [.. Obstacles.Concat(Unreached).Distinct()];
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RemovalFindings))]
[JsonSerializable(typeof(RemovalCheckRequest))]
internal sealed partial class RemovalFindingsJson : JsonSerializerContext;
