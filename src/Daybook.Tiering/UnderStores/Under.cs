namespace Daybook.Tiering;

/// <summary>
/// Factory methods for the storage that holds older events and backups, such as a folder or an S3 bucket. Pass the result to
/// <see cref="Tiers.Offload"/> to move older events there.
/// </summary>
public static class Under
{
    /// <summary>
    /// Creates storage for older events and backups in a folder, such as on a larger disk or a share that all processes of the book mount.
    /// </summary>
    /// <param name="folder">
    /// The folder, which is created on the first write. A relative path is resolved against the current directory immediately.
    /// </param>
    public static IUnderStore Folder(string folder)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        return new FolderUnderStore(folder);
    }

    /// <summary>Wraps the storage for older events and backups, so that its objects are encrypted with AES-GCM.</summary>
    /// <remarks>Object names, the memory cache and the local disk cache are not encrypted.</remarks>
    /// <param name="store">Where the encrypted objects go. Those that are there already must be encrypted, too.</param>
    /// <param name="keys">The keys, such as a <see cref="KeyRing"/>. Without them nothing can be read again.</param>
    public static IUnderStore Encrypted(IUnderStore store, IKeyProvider keys)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(keys);
        return new EncryptedUnderStore(store, keys);
    }
}
