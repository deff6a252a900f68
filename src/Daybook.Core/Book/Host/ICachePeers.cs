namespace Daybook;

/// <summary>The processes of a book that cache its moved ledgers together: each object of an under-store is cached by one of
/// them.</summary>
internal interface ICachePeers
{
    /// <summary>Reads pages from the process that caches them.</summary>
    /// <returns>The pages, one after the other, which the caller verifies; null when that process is this one or does not answer.</returns>
    ValueTask<byte[]?> ReadAsync(CachedPages pages, CancellationToken cancellationToken);

    /// <summary>Has the others served from the cache of this process.</summary>
    void Serve(Func<CachedPages, CancellationToken, ValueTask<byte[]>> read);
}

/// <summary>Pages of a copied ledger that follow each other, within one object.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Object">The number of the object.</param>
/// <param name="First">The first page.</param>
/// <param name="Count">How many.</param>
/// <param name="Keeps">Whether they are likely to be read again. Those of a replay are not, and stay out of memory.</param>
internal readonly record struct CachedPages(LedgerId Ledger, int Object, int First, int Count, bool Keeps);
