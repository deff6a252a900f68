using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>A document as its projection last wrote it.</summary>
/// <param name="Document">The object.</param>
/// <param name="Bytes">The size of its stored form.</param>
/// <param name="Address">Where the read model store has put it.</param>
/// <param name="Version">A value of the store that changes with each write of the document.</param>
[Experimental("DAYBOOK900")]
public readonly record struct CachedDocument(object Document, int Bytes, string Address, long Version);

/// <summary>The documents that a projection wrote last, so that a waiting reply need not wait for them to be loaded.</summary>
/// <remarks>
/// A read model store must check their versions in the transaction that writes them, and clear the cache after any other write or a
/// failure. It is thread-safe.
/// </remarks>
[Experimental("DAYBOOK900")]
public sealed class DocumentCache
{
    private const int BytesPerEntry = 160;

    /// <summary>At least so many bytes of objects are counted for each byte of a stored form.</summary>
    private const int LeastExpansion = 3;

    private const int MeasuredEvery = 64;

    private readonly Lock _lock = new();
    private readonly DocumentCaches _all;
    private Generation _recent = new();
    private Generation _older = new();
    private double _expansion = LeastExpansion;
    private uint _added;

    internal DocumentCache(DocumentCaches all) => _all = all;

    internal long Bytes => _recent.Bytes + _older.Bytes;

    /// <summary>Removes a document and returns it, so the caller may change it. Returns false if it must be loaded.</summary>
    public bool TryTake(string key, out CachedDocument document)
    {
        lock (_lock)
            return _recent.TryTake(key, out document) || _older.TryTake(key, out document);
    }

    /// <summary>Adds or replaces a document, unless it is too large. Those that were written longest ago make room for it.</summary>
    public void Set(string key, CachedDocument document)
    {
        ArgumentNullException.ThrowIfNull(key);
        var half = _all.BytesForEach / 2;
        lock (_lock)
        {
            var size = SizeOf(key, document, half);
            _ = _recent.TryTake(key, out _) || _older.TryTake(key, out _);
            if (size > half / 8)
                return;
            if (_recent.Bytes + size > half)
            {
                _older = _recent;
                _recent = new Generation();
            }
            _recent.Add(key, document, size);
        }
    }

    /// <summary>Removes all documents.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _recent = new Generation();
            _older = new Generation();
        }
    }

    /// <summary>Measures a sample of the documents. The estimate follows a larger one at once, and a smaller one slowly.</summary>
    private long SizeOf(string key, CachedDocument document, long most)
    {
        if (_added++ % MeasuredEvery == 0 && TypeReflection.IsSupported)
        {
            var measured = (double)ObjectSize.Of(document.Document, int.CreateSaturating(most)) / Math.Max(1, document.Bytes);
            _expansion = Math.Max(Math.Max(measured, LeastExpansion), _expansion * 0.9);
        }
        return BytesPerEntry + (sizeof(char) * key.Length) + (long)(_expansion * document.Bytes);
    }

    private sealed class Generation
    {
        private readonly Dictionary<string, (CachedDocument Document, long Size)> _documents = new(StringComparer.Ordinal);

        public long Bytes { get; private set; }

        public void Add(string key, CachedDocument document, long size)
        {
            _documents.Add(key, (document, size));
            Bytes += size;
        }

        public bool TryTake(string key, out CachedDocument document)
        {
            var isFound = _documents.Remove(key, out var entry);
            document = entry.Document;
            Bytes -= entry.Size;
            return isFound;
        }
    }
}

/// <summary>Divides a share of the memory budget among the <see cref="DocumentCache"/>s of a host. Safe for many threads.</summary>
internal sealed class DocumentCaches
{
    private readonly Lock _lock = new();
    private readonly long _share;
    private volatile DocumentCache[] _caches = [];

    public DocumentCaches(MemoryAccount account)
    {
        _share = Math.Min(account.Budget / 50, 32 << 20);
        account.AddCache("documents", _share, () => _caches.Sum(cache => cache.Bytes));
    }

    public long BytesForEach => _share / Math.Max(1, _caches.Length);

    public DocumentCache Add()
    {
        var cache = new DocumentCache(this);
        lock (_lock)
            _caches = [.. _caches, cache];
        foreach (var larger in _caches.Where(other => other.Bytes > BytesForEach))
            larger.Clear();
        return cache;
    }

    public void Remove(DocumentCache cache)
    {
        cache.Clear();
        lock (_lock)
            _caches = Array.FindAll(_caches, other => other != cache);
    }
}
