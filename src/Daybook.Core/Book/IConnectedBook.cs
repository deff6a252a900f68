namespace Daybook;

/// <summary>Something that a host injects as <see cref="IDaybook"/> and that reaches the partitions of the book,
/// wherever they are owned.</summary>
internal interface IConnectedBook
{
    /// <summary>Waits for the book, as its calls do.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: it is not open. <see cref="ErrorCode.Unavailable"/>:
    /// no process of it has answered yet.</exception>
    ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken);
}
