namespace Daybook;

/// <summary>Keys that the application holds. The one with the highest id is for what is written now.</summary>
public sealed class KeyRing : IKeyProvider
{
    private readonly Dictionary<int, EncryptionKey> _keys = [];

    /// <summary>Takes the keys.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is none, two have one id, or one has another
    /// length than 16, 24 or 32 bytes.</exception>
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
