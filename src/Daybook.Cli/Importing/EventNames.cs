namespace Daybook.Cli.Importing;

/// <summary>
/// Gives Marten's event types their names in the book. Classes of one name share an alias, and Marten tells them apart by the stored class.
/// The tool cannot tell two classes from one that has moved, so the mapping file must name each.
/// </summary>
/// <param name="listed">Aliases and <see cref="MartenType.Key"/>s, with their names in the book. Null decides nothing.</param>
internal sealed class EventNames(IReadOnlyDictionary<string, string?> listed)
{
    /// <summary>Each type keeps its alias. Those that share one get no name.</summary>
    public static Dictionary<string, string?> Propose(IReadOnlyList<MartenType> types)
    {
        var shared = Shared(types);
        return types.Except(shared).Select(type => type.Alias).Distinct().Select(alias => KeyValuePair.Create(alias, (string?)alias))
            .Concat(shared.Select(type => KeyValuePair.Create(type.Key, (string?)null))).ToDictionary();
    }

    /// <returns>Null if it has none.</returns>
    public string? NameOf(MartenType type) => Listed(type.Key) ?? Listed(type.Alias);

    /// <summary>The aliases that need a name and have none.</summary>
    public IEnumerable<string> Unnamed(IReadOnlyList<MartenType> types) =>
        types.Except(Shared(types)).Where(type => NameOf(type) is null).Select(type => type.Alias).Distinct();

    /// <summary>Describes the classes that share an alias and have no name.</summary>
    /// <returns>Null if there are none.</returns>
    public string? FindAmbiguous(IReadOnlyList<MartenType> types) =>
        Shared(types).Where(type => Listed(type.Key) is null).Select(type => $"\"{type.Key}\"").ToList() is { Count: > 0 } open
            ? $"Several event classes share an alias in Marten. Give each a name under \"events\": {string.Join(", ", open)}. Use one " +
                "name only for a class that has moved, or to resume an import that an earlier release began."
            : null;

    private static List<MartenType> Shared(IReadOnlyList<MartenType> types) =>
    [
        .. types.Where(type => type.Class.Length > 0).GroupBy(type => type.Alias).Where(same => same.Count() > 1).SelectMany(same => same),
    ];

    private string? Listed(string key) => listed.GetValueOrDefault(key) is var name && !string.IsNullOrWhiteSpace(name) ? name : null;
}
