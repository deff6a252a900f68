namespace Daybook.Coordination;

/// <summary>
/// The store through which a book's processes coordinate. It holds leases (locks that expire), and small shared records that are updated
/// with optimistic concurrency.
/// </summary>
/// <remarks>
/// The local provider uses a folder, and the ZooKeeper provider uses znodes. All providers pass the same compliance suite. Keys are
/// slash-separated segments of letters, digits, <c>-</c>, <c>_</c> and <c>.</c>, for example <c>journals/7</c>. When a write fails with
/// <see cref="InDoubtException"/> it may have happened: re-read, and compare the content before deciding (invariants C2, L11).
/// </remarks>
public interface ICoordinator
{
    /// <summary>Reads a record.</summary>
    /// <returns>Null when there is none.</returns>
    ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Creates a record, durably.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when it exists.</exception>
    ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>Replaces a record, durably, if its version is still the one that was read.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when it has changed or is gone.</exception>
    ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default);

    /// <summary>Deletes a record if it still has the expected version. Does nothing if the record does not exist.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when it has changed.</exception>
    ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the keys that are direct children of a prefix, such as <c>journals/7</c> for <c>journals</c>, in ordinal order.
    /// </summary>
    ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Waits until the named lease is free, and acquires it.</summary>
    /// <remarks>The lease's epoch (fencing token) is higher than any earlier holder's, even across restarts (invariant F3).</remarks>
    /// <param name="name">The lease's name, in the same format as a key.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Returns the name of the process that holds a lease. Use it for messages and health checks, never for decisions.</summary>
    /// <returns>Null when no process holds it, or when the provider does not know. Default: null.</returns>
    ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken = default) => new((string?)null);
}

/// <summary>A versioned record in the coordination store.</summary>
/// <param name="Key">The record's key.</param>
/// <param name="Value">The record's content; at most 64 KiB.</param>
/// <param name="Version">An opaque value that changes with every write. Compare it only for equality.</param>
public sealed record CoordinationRecord(string Key, ReadOnlyMemory<byte> Value, long Version);
