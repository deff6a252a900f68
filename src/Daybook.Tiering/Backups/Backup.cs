namespace Daybook.Tiering;

/// <summary>Describes a backup of a book, stored in a folder or in object storage.</summary>
/// <param name="Name">The backup's name, derived from its start time, such as <c>2026-12-22T06.30.00Z</c>.</param>
/// <param name="Taken">The time up to which the backup contains the book's events.</param>
/// <param name="Position">How far the backup reaches into each partition's event log.</param>
public sealed record Backup(string Name, DateTimeOffset Taken, BookPosition Position)
{
    /// <summary>The number of bytes that this backup copied, excluding data that earlier backups already held.</summary>
    /// <remarks>It is 0 in a listing of backups.</remarks>
    public long CopiedBytes { get; init; }
}
