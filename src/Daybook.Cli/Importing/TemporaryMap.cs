using System.Text.Json;

namespace Daybook.Cli.Importing;

/// <summary>A large dictionary. The latest changes are in memory, and the rest is JSON in a <see cref="TemporaryTable"/>.</summary>
/// <param name="mostInMemory">How many changes are in memory.</param>
internal sealed class TemporaryMap<T>(int mostInMemory = 16 * 1024) : IDisposable
    where T : struct
{
    /// <summary>Null stands for a key that was removed.</summary>
    private readonly Dictionary<string, T?> _changes = new(StringComparer.Ordinal);
    private TemporaryTable? _table;

    /// <summary>The value of a key; null if it has none. Setting null removes the key.</summary>
    public T? this[string key]
    {
        get => _changes.TryGetValue(key, out var value) ? value
            : _table?.Find(key) is { } stored ? JsonSerializer.Deserialize<T>(stored)
            : null;
        set
        {
            if (value is null && _table is null)
                _changes.Remove(key);
            else
                _changes[key] = value;
            if (_changes.Count > mostInMemory)
                Flush();
        }
    }

    /// <summary>All keys in ordinal order, with their values. The map must not change meanwhile.</summary>
    public IEnumerable<(string Key, T Value)> InOrder() => _table is null
        ? Sorted().Select(change => (change.Key, change.Value!.Value))
        : Flush().InOrder().Select(row => (row.Key, JsonSerializer.Deserialize<T>(row.Value)));

    public void Dispose()
    {
        _table?.Dispose();
        _changes.Clear();
        _changes.TrimExcess();
    }

    private IEnumerable<KeyValuePair<string, T?>> Sorted() => _changes.OrderBy(change => change.Key, StringComparer.Ordinal);

    private TemporaryTable Flush()
    {
        _table ??= new TemporaryTable();
        foreach (var (key, value) in Sorted())
            _table.Write(key, value is { } present ? JsonSerializer.SerializeToUtf8Bytes(present) : null);
        _changes.Clear();
        return _table;
    }
}
