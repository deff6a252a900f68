namespace Daybook.Tiering;

/// <summary>A backup in an under-store.</summary>
/// <param name="Name">The backup's name, derived from its start time, such as <c>2026-12-22T06.30.00Z</c>.</param>
/// <param name="Taken">The point in time that the backup covers.</param>
/// <param name="Position">The position at which the backup ends in each partition.</param>
public sealed record Backup(string Name, DateTimeOffset Taken, BookPosition Position)
{
    /// <summary>
    /// The bytes of ledger data that this backup copied, excluding ledgers from earlier backups. It is 0 in a listing of backups.
    /// </summary>
    public long CopiedBytes { get; init; }
}
