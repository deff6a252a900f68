using System.Collections.Concurrent;

namespace Daybook.Core.Features;

/// <summary>The data subjects whose keys an audit has not found, and who were not forgotten since. Safe for concurrent use.</summary>
internal sealed class MissingKeys(IEnumerable<string> subjects)
{
    private const int MostNamed = 20;

    private readonly ConcurrentDictionary<string, bool> _subjects = new(subjects.Select(subject => KeyValuePair.Create(subject, true)));

    /// <summary>Names subjects in a text of bounded length.</summary>
    public static string Describe(IReadOnlyCollection<string> subjects) =>
        $"'{string.Join("', '", subjects.Order(StringComparer.Ordinal).Take(MostNamed))}'" +
        (subjects.Count > MostNamed ? $" and {subjects.Count - MostNamed} more" : "");

    /// <summary>A forgotten subject needs no key.</summary>
    public void Forgotten(string subject) => _subjects.TryRemove(subject, out _);

    /// <summary>The problem for the health check; null if no key is missing.</summary>
    public string? Problem() => _subjects.Keys is { Count: > 0 } missing
        ? $"lacks the keys of {missing.Count} data subjects: {Describe([.. missing])}. " +
            "Copy the keys and restart, or forget these subjects; Admin.FindMissingSubjectKeysAsync lists them all."
        : null;
}
