namespace Daybook.Tiering;

/// <summary>
/// Inexpensive object storage for a book's older events, such as an S3 bucket or a folder on another disk. Each object has a name, is
/// written whole, and never changes.
/// </summary>
/// <remarks>
/// Names have the form of a <see cref="Coordination.CoordinationKey"/>. Callers put a unique id into each name, so that no two of them ever
/// write different content under one. They never put an object below another, such as <c>a/1/2</c> below <c>a/1</c>: some services list
/// only one of the two. Listings are used only to find objects to delete; the coordinator's records say which objects exist. Callers verify
/// what they read.
/// <para>Failure model. <see cref="ErrorCode.Unavailable"/>: the service is unreachable or full, or rejects the credentials; the message
/// names the place and what to do. A put that failed in any way may have stored the object, whole. Repeat it with the same content, or
/// delete the object.</para>
/// <para>Every provider passes the same compliance suite (<c>Daybook.Testing</c>).</para>
/// </remarks>
public interface IUnderStore
{
    /// <summary>The maximum size of one object (file or blob) in object storage, in bytes: 64 MiB.</summary>
    /// <remarks>It fits into one request, so that no upload is ever half done.</remarks>
    const int MaxObjectBytes = 64 * 1024 * 1024;

    /// <summary>The object storage's location as shown in error messages, such as <c>folder '/mnt/history'</c>.</summary>
    string Place { get; }

    /// <summary>
    /// Writes a named object (file or blob) durably to object storage. Repeating the call is safe, but it throws if the name already has
    /// different content.
    /// </summary>
    /// <param name="name">The name.</param>
    /// <param name="content">The bytes. They belong to the store until the task completes and must not change before.</param>
    /// <param name="cancellationToken">Stops waiting. The object may exist then.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when an object of that name has other content, which
    /// stays; of two puts at the same instant the later one may win where the service has no conditional writes.
    /// <see cref="ErrorCode.TooLarge"/>, <see cref="ErrorCode.Unavailable"/>.</exception>
    ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default);

    /// <summary>Reads a byte range of a stored object (file or blob) into a buffer, and returns the number of bytes read.</summary>
    /// <param name="name">The object.</param>
    /// <param name="offset">Where to begin; at or beyond the end there is nothing to read.</param>
    /// <param name="destination">
    /// The buffer, which is filled unless the object ends first. It is never written to after the task completes, fails or is cancelled.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The number of bytes read.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>, <see cref="ErrorCode.Unavailable"/>.</exception>
    ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the names of the stored objects (files or blobs) under <c>prefix/</c>, in no particular order. An empty prefix lists all
    /// objects.
    /// </summary>
    /// <remarks>Leftovers of failed writes may appear under separate names.</remarks>
    IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Deletes an object (file or blob) from object storage. Does nothing if it does not exist.</summary>
    ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default);
}
