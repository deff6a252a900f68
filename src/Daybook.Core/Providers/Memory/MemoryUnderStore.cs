using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Tiering;

namespace Daybook.Memory;

/// <summary>An in-memory object store (<see cref="IUnderStore"/>), for tests and as a reference for storage providers.</summary>
public sealed class MemoryUnderStore : IUnderStore
{
    private readonly ConcurrentDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public string Place => "memory";

    /// <inheritdoc/>
    public ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        UnderStoreErrors.CheckObject(name, content);
        return _objects.GetOrAdd(name, static (_, bytes) => bytes.ToArray(), content).AsSpan().SequenceEqual(content.Span)
            ? ValueTask.CompletedTask
            : ValueTask.FromException(UnderStoreErrors.OtherContent(Place, name));
    }

    /// <inheritdoc/>
    public ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        CoordinationKey.Check(name);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        if (!_objects.TryGetValue(name, out var content))
            return ValueTask.FromException<int>(UnderStoreErrors.NoSuchObject(Place, name));
        var part = content.AsMemory((int)Math.Min(offset, content.Length));
        part = part[..Math.Min(part.Length, destination.Length)];
        part.CopyTo(destination);
        return ValueTask.FromResult(part.Length);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var start = prefix.Length == 0 ? "" : prefix + "/";
        return _objects.Keys.Where(name => name.StartsWith(start, StringComparison.Ordinal)).Order(StringComparer.Ordinal)
            .ToAsyncEnumerable();
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        CoordinationKey.Check(name);
        _objects.TryRemove(name, out _);
        return ValueTask.CompletedTask;
    }
}
