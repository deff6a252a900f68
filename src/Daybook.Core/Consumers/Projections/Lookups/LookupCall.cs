using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>One call of a projection with lookups. A document that is not loaded reads as null, and makes the call void.</summary>
/// <param name="projected">The event, as it is stored.</param>
/// <param name="read">Returns a copy of the document with a stored key, if that is loaded.</param>
internal sealed class LookupCall<TDocument>(ProjectedEvent projected, Func<string, (bool IsLoaded, TDocument? Document)> read)
    : IDocuments<TDocument> where TDocument : class
{
    /// <summary>Ends a cycle of references, and a search for a document that is not there.</summary>
    private const int MaxLookups = 10_000;

    private readonly (TenantScope Scope, ProjectedEvent Local) _event = TenantEvents.Open(projected);
    private int _lookups;

    public bool HasMissed { get; private set; }

    /// <summary>Whether an event may change a document of a projection, with or without lookups.</summary>
    public static bool Concerns(IDocumentProjection<TDocument> code, ProjectedEvent projected) => code is ILookupProjection<TDocument> looks
        ? new LookupCall<TDocument>(projected, static _ => default).KeysOf(looks) is not []
        : code.KeysOf(TenantEvents.Open(projected).Local).Any();

    public TDocument? Find(string? key)
    {
        if (++_lookups > MaxLookups)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"one call makes more than {MaxLookups} lookups; check for a cycle, or keep a running total in a document");
        var stored = Scoped(key);
        if (DocumentFold<TDocument>.WhyInvalid(stored) is not null)
            return null;
        var (isLoaded, document) = read(stored!);
        HasMissed |= !isLoaded;
        return document;
    }

    public string Stored(string? key) => DocumentFold<TDocument>.Checked(Scoped(key));

    /// <returns>Each key once; null if the call is void.</returns>
    public string[]? KeysOf(ILookupProjection<TDocument> code) => Run(() =>
    {
        const int Most = DocumentFold<TDocument>.MaxKeysPerEvent;
        return code.KeysOf(_event.Local, this)?.Take(Most + 1).ToArray() is { Length: <= Most } keys
            ? keys.DistinctBy(Stored).ToArray()
            : throw new DaybookException(ErrorCode.InvalidArgument, $"KeysOf returned null, or more than {Most} keys for one event");
    });

    /// <returns>The new document, unless the call <see cref="HasMissed"/>.</returns>
    public TDocument? Apply(ILookupProjection<TDocument> code, string key, DocumentForm<TDocument> form) => Run(() =>
        Find(key) is var before && !HasMissed && code.Apply(key, before, _event.Local, this) is { } after ? form.Restore(after) : null);

    private string? Scoped(string? key) => DocumentFold<TDocument>.StoredKey(key, _event.Scope, TenantEvents.ReservedOf(projected));

    private T? Run<T>(Func<T?> call) where T : class
    {
        try
        {
            return call() is var result && HasMissed ? null : result;
        }
        catch (Exception) when (HasMissed)
        {
            return null;
        }
    }
}
