namespace Daybook;

/// <summary>The ways to remove data from a book.</summary>
internal enum RemovalKind
{
    Forgetting,
    Redaction,
    Deletion,
    Tenant,
}

/// <summary>What a removal is about.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Streams">The stored names of the redacted or deleted streams, or of the forgotten subject. Empty for a tenant.</param>
/// <param name="Tenant">The deleted tenant, or the tenant of all the streams. Null if they have none, or belong to several.</param>
internal sealed record RemovalScope(RemovalKind Kind, IReadOnlyList<string> Streams, string? Tenant)
{
    /// <inheritdoc cref="RemovalOptions.Force"/>
    public bool Force { get; init; }

    /// <summary>Whether events are deleted, and not only changed or made unreadable.</summary>
    public bool DeletesEvents => Kind is RemovalKind.Deletion or RemovalKind.Tenant;
}

/// <summary>Collects what the places say about a removal. Each argument is a sentence with its remedy. Not thread-safe.</summary>
internal interface IRemovalFindings
{
    /// <summary>Fails the removal and its dry run before anything changes.</summary>
    void Refuse(string sentence);

    /// <summary>The same, unless the removal is forced. Then its result has the sentence.</summary>
    void Blocks(string sentence);

    /// <summary>Names a place that the removal cannot reach, in its result and its dry run.</summary>
    void Remains(string sentence);
}
