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

    /// <summary>The time to restore to. Commands decided or imported later are left out. Default null: the end of the backup.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>
    /// Whether to create a clone, which reads the backup's ledgers in place instead of copying them, and is ready almost immediately. Open
    /// it with <see cref="TieringBuilderExtensions.WithTiers"/> and the same under-store, and keep the backup for as long as the clone.
    /// Default false.
    /// </summary>
    public bool SharesLedgers { get; init; }

    /// <summary>
    /// Whether the new book's reactions, outlets and timers stay off until <see cref="BookAdmin.TurnOnSideEffectsAsync"/> is called. A
    /// book at level 0.2.0 is raised to 0.3.0 for that; any other keeps its level. Default false.
    /// </summary>
    public bool SideEffectsOff { get; init; }

    /// <summary>Receives the number of ledger entries that have been read from the backup so far. Default null.</summary>
    public IProgress<long>? Progress { get; init; }
}
