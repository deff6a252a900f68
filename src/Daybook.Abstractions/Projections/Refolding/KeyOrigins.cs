namespace Daybook.Projections;

/// <summary>
/// What a build has recorded about the streams that its documents come from. While every key is the name or the id of its event's stream,
/// a removal affects only the documents of its own streams. It is a set of entries that only grows. Layout in
/// docs/internals/journal-format.md. All names and keys are stored ones.
/// </summary>
internal sealed class KeyOrigins
{
    /// <summary>The build has recorded its entries from its first event on.</summary>
    public const string Start = "start";

    /// <summary>A document may come from any stream.</summary>
    public const string Mixed = "mixed";

    /// <summary>An event has personal data about another subject than its stream.</summary>
    public const string Subjects = "subjects";

    private const string Name = "name", Id = "id/";
    private const int MostEntries = 32;

    private readonly HashSet<string> _entries;
    private readonly string[] _idCategories;
    private readonly bool _hasNames;

    public KeyOrigins(IEnumerable<string> entries)
    {
        _entries = new(entries, StringComparer.Ordinal);
        _idCategories = [.. _entries.Where(entry => entry.StartsWith(Id, StringComparison.Ordinal)).Select(entry => entry[Id.Length..])];
        _hasNames = _entries.Contains(Name);
        AreKnown = _entries.Contains(Start) && !_entries.Contains(Mixed) && _entries.Count <= MostEntries;
        HasOtherSubjects = _entries.Contains(Subjects);
    }

    public static KeyOrigins None { get; } = new([]);

    public IReadOnlySet<string> Entries => _entries;

    /// <summary>Whether each key tells which streams its document can come from. Once that has ended, nothing more is recorded.</summary>
    public bool AreKnown { get; }

    public bool HasOtherSubjects { get; }

    /// <summary>Adds the entry that is needed before an event changes a document, unless it is recorded.</summary>
    public void Explain(RecordedEvent recorded, string key, HashSet<string> added)
    {
        var stream = recorded.Stream.Value;
        var slash = stream.IndexOf('/', StringComparison.Ordinal);
        var entry = recorded.Tags is not null || added.Count > MostEntries ? Mixed
            : key == stream ? _hasNames ? null : Name
            : slash > 0 && stream.AsSpan(slash + 1).SequenceEqual(key) ? HasIds(stream.AsSpan(0, slash)) ? null : Id + stream[..slash]
            : key.Length == stream.Length && key == NameInTenant(stream) ? _hasNames ? null : Name
            : Mixed;
        if (entry is not null)
            added.Add(entry);
    }

    /// <summary>The keys of all documents that a stream may have changed.</summary>
    public IEnumerable<string> KeysOf(string stream)
    {
        var slash = stream.IndexOf('/', StringComparison.Ordinal);
        if (_hasNames)
            yield return stream;
        if (_hasNames && NameInTenant(stream) is { } name)
            yield return name;
        if (slash > 0 && HasIds(stream.AsSpan(0, slash)))
            yield return stream[(slash + 1)..];
    }

    /// <summary>All streams that may have changed a document.</summary>
    public IEnumerable<string> StreamsOf(string key)
    {
        List<string> streams = [.. _idCategories.Select(category => $"{category}/{key}")];
        if (_hasNames)
            streams.Add(key);
        if (_hasNames && StreamId.HasTenantMark(key) && key.Split('/', 3) is [var tenant, var category, var id])
            streams.Add($"{category}/{tenant}/{id}");
        return streams.Where(stream => stream.Length is > 0 and <= StreamId.MaxLength);
    }

    /// <summary>A tenant's prefix follows the category in the name of a stream, but begins a key.</summary>
    private static string? NameInTenant(string stream) =>
        stream.Split('/', 3) is [var category, var tenant, var id] && StreamId.HasTenantMark(tenant) ? $"{tenant}/{category}/{id}" : null;

    private bool HasIds(ReadOnlySpan<char> category)
    {
        foreach (var known in _idCategories)
        {
            if (category.SequenceEqual(known))
                return true;
        }
        return false;
    }
}

/// <summary>Finds the entries that a fold's events add to the <see cref="KeyOrigins"/>.</summary>
internal interface IOriginFold
{
    /// <summary>Returns what the sink has committed.</summary>
    Func<KeyOrigins> Origins { set; }

    /// <summary>The entries that must be stored in the same transaction as the planned events.</summary>
    IReadOnlyCollection<string> NewOrigins { get; }
}

/// <summary>A writer of documents that stores their <see cref="KeyOrigins"/>.</summary>
internal interface IOriginWriter
{
    /// <summary>Begins to record them, unless a partition of the read model has been claimed.</summary>
    ValueTask StartOriginsAsync(CancellationToken cancellationToken);

    ValueTask AddOriginsAsync(IReadOnlyCollection<string> entries, CancellationToken cancellationToken);
}
