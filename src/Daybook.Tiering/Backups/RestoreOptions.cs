namespace Daybook.Tiering;

/// <summary>Options for <see cref="BackupExtensions.RestoreAsync"/>. By default, the whole latest backup is restored.</summary>
public sealed record RestoreOptions
{
    /// <summary>
    /// The backup to restore, by name. Default null: the first that includes <c>Position</c> or <c>Time</c>, if set, or else the latest.
    /// </summary>
    public string? Backup { get; init; }

    /// <summary>The position to restore to. Later events are left out. Default null: the end of the backup.</summary>
    public BookPosition? Position { get; init; }

    /// <summary>The time to restore to. Commands handled or imported later are left out. Default null: the end of the backup.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>
    /// Whether to restore almost instantly by reading events from the backup instead of copying them. If true, keep the backup, and pass
    /// its storage to <see cref="TieringBuilderExtensions.WithTiers"/> when you open the restored book. Default false.
    /// </summary>
    public bool SharesLedgers { get; init; }

    /// <summary>
    /// Whether the restored book's side effects (reactions, message publishing and timers) stay off until
    /// <see cref="BookAdmin.TurnOnSideEffectsAsync"/> is called. If true, the restored book needs at least Daybook 0.6.0. Default true. Set
    /// it to false only if the original is gone for good.
    /// </summary>
    public bool SideEffectsOff { get; init; } = true;

    /// <summary>
    /// Whether to restore a backup although a later one shows that data was removed after it. That data returns, so repeat the removals.
    /// Default false.
    /// </summary>
    public bool UndoRemovals { get; init; }

    /// <summary>Receives the number of ledger entries that have been read from the backup so far. Default null.</summary>
    public IProgress<long>? Progress { get; init; }
}
