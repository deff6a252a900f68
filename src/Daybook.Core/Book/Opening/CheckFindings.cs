using System.Collections.Concurrent;

namespace Daybook;

/// <summary>What the checks of a book have found in this process and somebody has to fix, for the health check. Safe for concurrent
/// use.</summary>
internal sealed class CheckFindings
{
    private volatile ConcurrentDictionary<string, bool>? _withoutKey;
    private volatile string? _conflicts;

    /// <summary>The problems and their remedies, by the part of the book that has them.</summary>
    public Dictionary<string, object> Describe()
    {
        var found = new Dictionary<string, object>();
        if (_withoutKey?.Keys is { Count: > 0 } subjects)
            found["key store"] = $"lacks the keys of {subjects.Count} data subjects: {MissingKeys.Describe([.. subjects])}. " +
                "Copy the keys and restart, or forget these subjects; FindMissingSubjectKeysAsync lists them all.";
        if (_conflicts is { } conflicts)
            found["unique values"] = conflicts;
        return found;
    }

    /// <summary>The result of an audit of the keys.</summary>
    public void KeysAreMissing(IEnumerable<string> subjects) =>
        _withoutKey = new(subjects.Select(subject => KeyValuePair.Create(subject, true)), StringComparer.Ordinal);

    /// <summary>A forgotten subject needs no key.</summary>
    public void Forgotten(string subject) => _withoutKey?.TryRemove(subject, out _);

    /// <summary>The result of a backfill, which replaces that of the last one.</summary>
    public void Backfilled(IReadOnlyList<UniqueConflict> conflicts) => _conflicts = conflicts is [var first, ..]
        ? $"have {conflicts.Count} conflicts. Resolve them, then call BackfillUniqueValuesAsync in this process or restart it. " +
            $"The first: {first.Message}"
        : null;
}
