namespace Daybook;

/// <summary>
/// Supplies master encryption keys, for example from a vault. They encrypt data in object storage, and the per-person keys for personal
/// data. It is called on every use, so implementations should cache the keys.
/// </summary>
public interface IKeyProvider
{
    /// <summary>Gets the key for encrypting new data. To rotate keys, return a new key with a new id.</summary>
    ValueTask<EncryptionKey> CurrentAsync(CancellationToken cancellationToken = default);

    /// <summary>Gets a key by its id. A key must stay available as long as any data is encrypted with it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no key has this id.</exception>
    ValueTask<EncryptionKey> FindAsync(int id, CancellationToken cancellationToken = default);
}

/// <summary>A master encryption key (AES-GCM) and its id, as supplied by an <c>IKeyProvider</c>.</summary>
/// <param name="Id">The key's id, which is stored with the encrypted data.</param>
/// <param name="Bytes">The secret AES key: 16, 24 or 32 random bytes.</param>
public readonly record struct EncryptionKey(int Id, ReadOnlyMemory<byte> Bytes);
