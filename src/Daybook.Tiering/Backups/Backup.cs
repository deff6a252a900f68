namespace Daybook.Tiering;

/// <summary>Describes a backup of a book, stored in a folder or in object storage.</summary>
/// <param name="Name">The backup's name, derived from its start time, such as <c>2026-12-22T06.30.00Z</c>.</param>
/// <param name="Taken">The point in time that the backup covers.</param>
/// <param name="Position">The position at which the backup ends in each partition.</param>
public sealed record Backup(string Name, DateTimeOffset Taken, BookPosition Position)
{
    /// <summary>The number of bytes that this backup copied, excluding data that earlier backups already held.</summary>
    /// <remarks>It is 0 in a listing of backups.</remarks>
    public long CopiedBytes { get; init; }
}
