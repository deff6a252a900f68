namespace Daybook.Tiering;

/// <summary>Which backup <see cref="BackupExtensions.RestoreAsync"/> makes a new book of, and how much of it. By default the newest one,
/// and all of it.</summary>
public sealed record RestoreOptions
{
    /// <summary>The name of the backup. Default null: the first that goes as far as is wanted, or the newest.</summary>
    public string? Backup { get; init; }

    /// <summary>Where the new book ends: it has no event after this position. Default null: at the end of the backup.</summary>
    public BookPosition? Position { get; init; }

    /// <summary>When the new book ends: it has no command that was decided or imported after this time. Default null:
    /// at the end of the backup.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>
    /// Whether the new book reads the ledgers of the backup where they are, instead of copying them: a clone, which is there within
    /// moments. Open it with <see cref="TieringBuilderExtensions.WithTiers"/> and the same under-store,
    /// and keep the backup for as long as the clone. Default false.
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
