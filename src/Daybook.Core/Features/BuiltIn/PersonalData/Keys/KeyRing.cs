namespace Daybook;

/// <summary>
/// Provides encryption keys from a fixed set in memory. The key with the highest id encrypts new data; the others decrypt older data.
/// </summary>
public sealed class KeyRing : IKeyProvider
{
    private readonly Dictionary<int, EncryptionKey> _keys = [];

    /// <summary>Creates a key ring from one or more keys.</summary>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: there are no keys, two keys have the same id, or a key is not 16, 24 or 32 bytes long.
    /// </exception>
    public KeyRing(params ReadOnlySpan<EncryptionKey> keys)
    {
        foreach (var key in keys)
        {
            if (key.Bytes.Length is not (16 or 24 or 32))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Key {key.Id} has {key.Bytes.Length} bytes; AES needs 16, 24 or 32.");
            if (!_keys.TryAdd(key.Id, key))
                throw new DaybookException(ErrorCode.InvalidArgument, $"Two keys have the id {key.Id}.");
        }
        if (_keys.Count == 0)
            throw new DaybookException(ErrorCode.InvalidArgument, "The key ring has no key.");
    }

    /// <inheritdoc/>
    public ValueTask<EncryptionKey> CurrentAsync(CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(_keys[_keys.Keys.Max()]);

    /// <inheritdoc/>
    public ValueTask<EncryptionKey> FindAsync(int id, CancellationToken cancellationToken = default) => _keys.TryGetValue(id, out var key)
        ? ValueTask.FromResult(key)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The key ring has no key {id}. Add it back, because data is encrypted with it.");
}
