using Daybook.Diagnostics;

namespace Daybook.Tiering;

/// <summary>Extension methods that add tiered storage to a book.</summary>
public static class TieringBuilderExtensions
{
    /// <summary>
    /// Enables tiered storage, which moves older events to cheaper storage, such as S3, and reads them back through memory and disk caches.
    /// </summary>
    /// <remarks>Only closed ledgers are moved. You can call this before or after choosing the ledger store and the coordinator.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="choose">Chooses the tiers:
    /// <c>t => t.Memory("512 MiB").Disk("cache", "20 GiB").Offload(Under.Folder("/mnt/history"))</c>.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a size cannot be read or is too small,
    /// or no under-store was chosen.</exception>
    public static DaybookBuilder WithTiers(this DaybookBuilder builder, Action<Tiers> choose)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(choose);
        var tiers = new Tiers();
        choose(tiers);
        var options = tiers.ToOptions();
        builder.Setup.UseTiers((ledgers, coordinator, peers, scheduler, time, logging) => new TieredLedgerStore(
            ledgers, coordinator,
            options with
            {
                Peers = peers, Scheduler = scheduler, Time = time, Logger = logging.CreateSafeLogger<TieredLedgerStore>(),
                MemoryBytes = tiers.ChosenMemory ?? builder.Setup.TierBytes,
            }));
        return builder;
    }
}
