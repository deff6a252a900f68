namespace Daybook.Coordination;

/// <summary>
/// A small key-value store that all of a book's processes share, such as ZooKeeper. It also provides leases (locks that expire).
/// </summary>
/// <remarks>
/// The local provider uses a folder, and the ZooKeeper provider uses znodes. All providers pass the same compliance suite. Keys are
/// slash-separated segments of letters, digits, <c>-</c>, <c>_</c> and <c>.</c>, for example <c>journals/7</c>. When a write fails with
/// <see cref="InDoubtException"/> it may have happened: re-read, and compare the content before deciding.
/// </remarks>
public interface ICoordinator
{
    /// <summary>
    /// Reads a key's value and version from the key-value store that a book's processes share. Returns null if the key does not exist.
    /// </summary>
    /// <returns>Null when there is none.</returns>
    ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Durably adds a key and its value to the key-value store that a book's processes share. Throws if the key already exists.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when it exists.</exception>
    ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>
    /// Durably replaces a key's value in the key-value store that a book's processes share. Throws if the key is missing or does not have
    /// the expected version.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when it has changed or is gone.</exception>
    ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default);

    /// <summary>
    /// Deletes a key from the key-value store that a book's processes share. Throws if the key does not have the expected version, and does
    /// nothing if it is missing.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when it has changed.</exception>
    ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the stored keys directly below a path, in ordinal order. For example, the prefix <c>a</c> finds <c>a/b</c> but not
    /// <c>a/b/c</c>.
    /// </summary>
    ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Waits until the named lease is free, and acquires it.</summary>
    /// <remarks>The lease's epoch (fencing token) is higher than any earlier holder's, even across restarts.</remarks>
    /// <param name="name">The lease's name, in the same format as a key.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>
    /// Like <see cref="AcquireAsync"/>, but <see cref="RevokeAsync"/> can take the lease long before its session expires. In return, it is
    /// valid for only a short time after each renewal. Default: an ordinary lease.
    /// </summary>
    /// <inheritdoc cref="AcquireAsync" path="/param"/>
    ValueTask<ILease> AcquireRevocableAsync(string name, CancellationToken cancellationToken = default) =>
        AcquireAsync(name, cancellationToken);

    /// <summary>
    /// Frees revocable leases whose holders do not respond through the coordinator. It first waits until they can no longer be valid. A
    /// holder that responds keeps its leases, and so does the holder of an ordinary lease.
    /// </summary>
    /// <remarks>The former holder must see <see cref="ILease.Lost"/> once it reaches the coordinator again, even if it is idle.</remarks>
    /// <param name="names">The leases.</param>
    /// <param name="cancellationToken">Stops waiting. Some of the leases may have been freed.</param>
    /// <returns>False if one of them is still with the same holder. Default: false.</returns>
    ValueTask<bool> RevokeAsync(IReadOnlyList<string> names, CancellationToken cancellationToken = default) => new(false);

    /// <summary>Returns the name of the process that holds a lease. Use it for messages and health checks, never for decisions.</summary>
    /// <returns>Null when no process holds it, or when the provider does not know. Default: null.</returns>
    ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken = default) => new((string?)null);
}

/// <summary>
/// A key with its value and version, from the key-value store that a book's processes share (<see cref="ICoordinator"/>).
/// </summary>
/// <param name="Key">The key under which the value is stored: a slash-separated path.</param>
/// <param name="Value">The bytes stored under the key; at most 64 KiB.</param>
/// <param name="Version">An opaque value that changes with every write. Compare it only for equality.</param>
public sealed record CoordinationRecord(string Key, ReadOnlyMemory<byte> Value, long Version);
