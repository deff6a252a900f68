namespace Daybook;

/// <summary>
/// The status of a started book, for health checks, status pages, and work that must wait until this process owns the book.
/// </summary>
public interface IBookStatus
{
    /// <summary>The status of each partition.</summary>
    IReadOnlyList<PartitionStatus> Partitions { get; }

    /// <summary>The error that currently prevents this process from reading its read models; null if they are available.</summary>
    string? ReadModelsError { get; }

    /// <summary>Waits until this process has taken ownership of every partition and opened the read models.</summary>
    /// <remarks>It does not track later changes; use <see cref="Partitions"/> for those.</remarks>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">
    /// The book cannot become ready: an option is wrong, a store is damaged or newer (the message names it), or the book was closed
    /// (<see cref="ErrorCode.Closed"/>).
    /// </exception>
    ValueTask ReadyAsync(CancellationToken cancellationToken = default);
}
