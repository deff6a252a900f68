using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook;

/// <summary>
/// Starts the books of one simulated cluster. Their limits are random and smaller than the options allow, so that snapshots, recovery
/// points, ledger rolls and expiry happen within a short run.
/// </summary>
internal sealed class BookSimulation
{
    private readonly DaybookBuilder _builder;
    private readonly Func<PartitionLimits, PartitionLimits> _limits;
    private BookModel? _model;

    public BookSimulation(DaybookBuilder builder, Random random)
    {
        _builder = builder;
        foreach (var settings in builder.Settings.OfType<IPeriodicSettings>())
            settings.SetInterval(TimeSpan.FromMilliseconds(20));
        var (snapshots, points, ledger, flying) = (random.Next(2, 8), random.Next(10, 60), random.Next(2_000, 20_000), random.Next(1, 5));
        _limits = limits => KeepsLimits ? limits : limits with
        {
            SnapshotEvery = snapshots, RecoveryPointEvery = points, LedgerBytes = ledger, EntriesInFlight = flying, CachedStates = 3,
            LeastPipelinedRecords = flying == 2 ? 3 : 1, DirtyHeads = 2 + points % 7,
        };
    }

    /// <summary>Whether the limits stay as the options have them.</summary>
    public bool KeepsLimits { get; init; }

    /// <summary>Starts the book in one process.</summary>
    /// <param name="time">The clock of the process.</param>
    /// <param name="carry">Takes each message between partitions of the process, and calls back to deliver it.</param>
    /// <param name="network">Reaches the other processes; null if one of them owns all partitions.</param>
    /// <param name="own">The process's own registrations, with which it has its own model; null to share them.</param>
    public Book Start(TimeProvider time, Action<byte[], Action<byte[]>> carry, ClusterNetwork? network, DaybookBuilder? own = null)
    {
        (own ?? _builder).Setup.UseSeams(_ => new BookSeams
        {
            Model = own is null ? _model : null,
            Limits = _limits,
            Carry = carry,
            Network = network,
            ObservedAs = null, // metrics are collected on other threads
            IsChecked = own is not null, // processes that share a model also share the keys in memory
        });
        var book = (own ?? _builder).Start(time: time);
        _model = book.Model;
        return book;
    }
}
