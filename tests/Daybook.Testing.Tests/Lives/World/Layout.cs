using Daybook.Core.Log;

namespace Daybook.Testing.Tests.Lives;

/// <summary>What places the streams of a book.</summary>
internal sealed record Layout(int Partitions, Grouping Groups)
{
    public const int FewestPartitions = 2, MostPartitions = 4;

    public PartitionMap Map => new(Partitions, Groups.Rule);

    /// <summary>A layout with another count, another rule, or both.</summary>
    public Layout Changed(Random random)
    {
        var (partitions, others) = (random.Next(FewestPartitions, MostPartitions), Grouping.All.Except([Groups]).ToList());
        var other = new Layout(partitions < Partitions ? partitions : partitions + 1, others[random.Next(others.Count)]);
        return random.Next(3) switch
        {
            0 => other with { Groups = Groups },
            1 => other with { Partitions = Partitions },
            _ => other,
        };
    }

    public override string ToString() => $"{Partitions} partitions and the rule '{Groups.Rule}'";
}

/// <summary>A placement rule, and a model of its groups that does not use the engine's code.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Tenants">The tenants that are groups.</param>
/// <param name="Categories">The categories whose keys form groups; empty for all, and null for none.</param>
internal sealed record Grouping(PlacementRule Rule, string[] Tenants, string[]? Categories)
{
    public const char Separator = ':';

    private static readonly string[] s_some = ["account", "customer", "order", "payment", "shelf"];

    public static Grouping Spread { get; } = new(PlacementRule.Spread, [], null);

    public static IReadOnlyList<Grouping> All { get; } =
    [
        new(PlacementRule.ByTenant("north").And(PlacementRule.ByKeyPrefix(Separator)), ["northeast"], []),
        new(PlacementRule.ByTenant(), ["north", "northeast"], null),
        new(PlacementRule.ByKeyPrefix(Separator, s_some), [], s_some),
        new(PlacementRule.ByTenant("northeast"), ["north"], null),
        new(PlacementRule.ByKeyPrefix(Separator), [], []),
        Spread,
    ];

    /// <summary>The group of a stream; null if it is placed by its whole name.</summary>
    public string? GroupOf(StreamId stored) => Scope.Of(stored) is var scope && Tenants.Contains(scope.Tenant)
        ? scope.Stored("")
        : PrefixOf(stored) is { } prefix ? scope.Stored(prefix) : null;

    /// <summary>The key prefix of a stream within its scope; null if the rule does not cover its category.</summary>
    public string? PrefixOf(StreamId stored) => stored.Value.Split('/') is [var category, .., var key]
        && (Categories is [] ? !category.StartsWith("daybook.", StringComparison.Ordinal) : Categories?.Contains(category) == true)
            ? key.Split(Separator)[0]
            : null;

    /// <summary>Whether a key prefix names the same streams under both rules.</summary>
    public bool HasPrefixesOf(Grouping other) => Categories?.Length == other.Categories?.Length;
}
