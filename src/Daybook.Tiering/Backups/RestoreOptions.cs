namespace Daybook.Tiering;

/// <summary>Options for <see cref="BackupExtensions.RestoreAsync"/>. By default, the whole latest backup is restored.</summary>
public sealed record RestoreOptions
{
    /// <summary>
    /// The name of the backup. Default null: the first backup that covers the requested position or time, or else the latest.
    /// </summary>
    public string? Backup { get; init; }

    /// <summary>The position to restore to. Later events are left out. Default null: the end of the backup.</summary>
    public BookPosition? Position { get; init; }

    /// <summary>The time to restore to. Commands handled or imported later are left out. Default null: the end of the backup.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>
    /// Whether the restored book reads the backup's data in place instead of copying it, which makes the restore almost instant. Open such
    /// a clone with <see cref="TieringBuilderExtensions.WithTiers"/> pointing to the backup's storage, and keep the backup for as long as
    /// the clone. Default false.
    /// </summary>
    public bool SharesLedgers { get; init; }

    /// <summary>
    /// Whether the restored book's side effects (reactions, message publishing and timers) stay off until
    /// <see cref="BookAdmin.TurnOnSideEffectsAsync"/> is called. If true, the restored book needs at least Daybook 0.3.0. Default false.
    /// </summary>
    public bool SideEffectsOff { get; init; }

    /// <summary>Receives the number of ledger entries that have been read from the backup so far. Default null.</summary>
    public IProgress<long>? Progress { get; init; }
}
