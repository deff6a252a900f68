using System.Runtime.CompilerServices;

namespace Daybook.Projections.Queries;

/// <summary>The key of a book's cursors in one process. It is loaded once, when a query first needs it.</summary>
/// <param name="load">Returns null while the book is at a level whose processes read only plain cursors.</param>
internal sealed class CursorKey(Func<CancellationToken, ValueTask<byte[]?>> load)
{
    private static readonly AsyncLocal<StrongBox<CursorKey>?> s_search = new();
    private static long s_searches;

    private volatile CursorCipher? _cipher;

    /// <summary>For read models without a book.</summary>
    public static CursorKey None { get; } = new(static _ => default);

    /// <summary>Finds the key of the read model behind a decorator, by an empty read that no cache can have seen.</summary>
    public static async ValueTask<CursorKey> BehindAsync<TDocument>(IReadModel<TDocument> decorator, CancellationToken cancellationToken)
        where TDocument : class
    {
        var found = s_search.Value = new StrongBox<CursorKey>();
        var from = FormattableString.Invariant($"~{Interlocked.Increment(ref s_searches)}");
        _ = await decorator.QueryAsync(from, descending: false, limit: 0, cancellationToken).AnyAsync(cancellationToken)
            .ConfigureAwait(false);
        return found.Value ?? None;
    }

    /// <summary>A book's read model calls this when it is read, for <see cref="BehindAsync"/>.</summary>
    public void Offer() => s_search.Value?.Value ??= this;

    /// <returns>Null while cursors are plain.</returns>
    public async ValueTask<CursorCipher?> CipherAsync(CancellationToken cancellationToken)
    {
        if (_cipher is null && await load(cancellationToken).ConfigureAwait(false) is { } secret)
            _cipher = new CursorCipher(secret);
        return _cipher;
    }
}
