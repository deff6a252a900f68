namespace Daybook;

/// <summary>Gives the keys under which under-stores and the keys of data subjects are encrypted, such as those of a vault. It is asked for
/// each use, so it should remember them.</summary>
public interface IKeyProvider
{
    /// <summary>The key for what is written now. To rotate keys, return another one, with another id.</summary>
    ValueTask<EncryptionKey> CurrentAsync(CancellationToken cancellationToken = default);

    /// <summary>The key of that id. It must be found for as long as anything is encrypted with it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is none.</exception>
    ValueTask<EncryptionKey> FindAsync(int id, CancellationToken cancellationToken = default);
}

/// <summary>A key for AES-GCM.</summary>
/// <param name="Id">What names it beside what it has encrypted.</param>
/// <param name="Bytes">16, 24 or 32 bytes, at random.</param>
public readonly record struct EncryptionKey(int Id, ReadOnlyMemory<byte> Bytes);
