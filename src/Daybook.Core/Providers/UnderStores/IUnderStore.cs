namespace Daybook.Tiering;

/// <summary>
/// Cheap storage for what no longer changes: a folder on another disk, a bucket, a container. It holds objects by name, each written once
/// and as a whole. Every provider passes the same compliance suite (<c>Daybook.Testing</c>).
/// </summary>
/// <remarks>
/// Names have the form of a <see cref="Coordination.CoordinationKey"/>. Callers put an id that nothing else has into each name, so that no
/// two of them ever write different content under one. They never put an object below another, such as <c>a/1/2</c> below <c>a/1</c>:
/// some services list only one of the two. Nothing is concluded from a listing but what may be deleted: what exists stands in the
/// coordinator's records. Callers verify what they read.
/// <para>Failure model. <see cref="ErrorCode.Unavailable"/>: the service is away, has no room, or refuses the credentials; the message
/// names the place and what to do. A put that failed in any way may have stored the object, whole. Repeat it with the same content,
/// or delete the object.</para>
/// </remarks>
public interface IUnderStore
{
    /// <summary>The largest object, in bytes: 64 MiB. It fits into one request, so that no upload is ever half done.</summary>
    const int MaxObjectBytes = 64 * 1024 * 1024;

    /// <summary>Where it is, for messages: <c>folder '/mnt/history'</c>.</summary>
    string Place { get; }

    /// <summary>Stores an object; it is durable when the task completes. Storing the same content again changes nothing.</summary>
    /// <param name="name">The name.</param>
    /// <param name="content">The bytes. They belong to the store until the task completes and must not change before.</param>
    /// <param name="cancellationToken">Stops waiting. The object may exist then.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/> when an object of that name has other content, which
    /// stays; of two puts at the same instant the later one may win where the service has no conditional writes.
    /// <see cref="ErrorCode.TooLarge"/>, <see cref="ErrorCode.Unavailable"/>.</exception>
    ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default);

    /// <summary>Reads a part of an object.</summary>
    /// <param name="name">The object.</param>
    /// <param name="offset">Where to begin; at or beyond the end there is nothing to read.</param>
    /// <param name="destination">Is filled, unless the object ends before. Nothing is written to it once the task has ended,
    /// however it ended.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The number of bytes read.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>, <see cref="ErrorCode.Unavailable"/>.</exception>
    ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default);

    /// <summary>The names that begin with <paramref name="prefix"/> and a slash, in no particular order; all for the empty prefix. What a
    /// failed put left behind may be among them, under a name of its own.</summary>
    IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Deletes an object. One that does not exist is a no-op.</summary>
    ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default);
}
