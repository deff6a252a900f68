using System.Collections.Concurrent;
using Daybook.Tiering;

namespace Daybook.Testing.Faults;

/// <summary>Wraps an object store so that a test can simulate errors, hangs, lost uploads and corrupted data.</summary>
/// <param name="inner">The under-store to wrap.</param>
public sealed class FaultyUnderStore(IUnderStore inner) : IUnderStore
{
    private const int ReadsBeforeLedgerLeaves = 2;
    private readonly ConcurrentDictionary<string, int> _readsOf = new(StringComparer.Ordinal);
    private int _reads;

    /// <summary>
    /// Makes calls to the store fail. The function receives the object's name (or a listing's prefix) and returns the exception to throw,
    /// or null to allow the call. Default null: disabled.
    /// </summary>
    public Func<string, Exception?>? Throw { get; set; }

    /// <summary>Simulates an object store that hangs: reads and uploads wait until this task completes. Default null: disabled.</summary>
    public Task? Stuck { get; set; }

    /// <summary>
    /// Simulates lost uploads. If this function returns true for an object's name, the upload reports success but stores nothing. Default
    /// null: disabled.
    /// </summary>
    public Func<string, bool>? Loses { get; set; }

    /// <summary>
    /// Simulates data loss after a successful upload. If this function returns true for an object's name, the object is deleted after it
    /// has been read twice. Default null: disabled.
    /// </summary>
    /// <remarks>Verifying an upload uses those two reads, so the effect is as if the ledger had been offloaded unverified.</remarks>
    public Func<string, bool>? Forgets { get; set; }

    /// <summary>
    /// Simulates data corruption. If this function returns true for an object's name, reads of that object return data with one bit
    /// flipped. Default null: disabled.
    /// </summary>
    public Func<string, bool>? Changes { get; set; }

    /// <summary>
    /// The number of <c>ReadAsync</c> calls on this object store so far, excluding those that <see cref="Throw"/> made fail.
    /// </summary>
    public int Reads => _reads;

    /// <inheritdoc/>
    public string Place => inner.Place;

    /// <inheritdoc/>
    public async ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        Fail(name);
        if (Stuck is { } stuck)
            await stuck;
        if (Loses?.Invoke(name) != true)
            await inner.PutAsync(name, content, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default)
    {
        Fail(name);
        Interlocked.Increment(ref _reads);
        if (Stuck is { } stuck)
            await stuck;
        var read = await inner.ReadAsync(name, offset, destination, cancellationToken);
        if (read > 0 && Changes?.Invoke(name) == true)
            destination.Span[read / 2] ^= 1;
        if (Forgets?.Invoke(name) == true && _readsOf.AddOrUpdate(name, 1, static (_, count) => count + 1) == ReadsBeforeLedgerLeaves)
            await inner.DeleteAsync(name, cancellationToken);
        return read;
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        Fail(prefix);
        return inner.ListAsync(prefix, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default)
    {
        Fail(name);
        return inner.DeleteAsync(name, cancellationToken);
    }

    private void Fail(string name)
    {
        if (Throw?.Invoke(name) is { } failure)
            throw failure;
    }
}
