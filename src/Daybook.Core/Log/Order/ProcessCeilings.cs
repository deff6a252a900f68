using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Chooses the ceilings that the owners in one process store. Safe for many threads.</summary>
internal sealed class ProcessCeilings(SequenceClock clock, Scheduler scheduler)
{
    /// <summary>With several owners, a ceiling is written this rarely, and a successor starts at most this far ahead.</summary>
    private static readonly TimeSpan s_reserved = TimeSpan.FromSeconds(1);

    /// <summary>The record that this process's owners share; -1 until the first needs one.</summary>
    private int _shared = -1;

    public CeilingRecords Records { get; } = new(scheduler);

    /// <summary>Returns the <see cref="SequenceCeiling.Holder"/> of a sole owner.</summary>
    public Func<long> Holder { get; init; } = static () => 0;

    /// <summary>The ceiling that an owner stores now.</summary>
    public SequenceCeiling Next =>
        clock.Now is var now && clock.IsSole ? new(now.Era, long.MaxValue, Holder()) : new(now.Era, now.Ticks + s_reserved.Ticks);

    /// <inheritdoc cref="JournalTakeover.Reserve"/>
    public JournalManifest Reserve(PartitionId partition, JournalManifest manifest)
    {
        var found = manifest.Ceiling;
        if (found is not null && !(clock.IsSole && found == Next))
            clock.MovePast(found.Number);
        return manifest with
        {
            Ceiling = clock.IsSole ? Next : SequenceCeiling.Covering(found, clock.Now),
            SharedCeiling = SharedFor(partition),
        };
    }

    /// <summary>Gives the manifest of a journal that is owned here the <see cref="Next"/> ceiling.</summary>
    public JournalManifest Raise(PartitionId partition, JournalManifest manifest) =>
        manifest with { Ceiling = Next, SharedCeiling = SharedFor(partition) };

    /// <summary>
    /// The <see cref="JournalManifest.SharedCeiling"/> of a journal that is owned here. It is the number of the process's first partition,
    /// so a book never has more records than partitions. Two processes may get the same one, which is safe.
    /// </summary>
    /// <returns>Null for a sole owner.</returns>
    private int? SharedFor(PartitionId partition)
    {
        if (clock.IsSole)
            return null;
        Interlocked.CompareExchange(ref _shared, partition.Value, -1);
        return _shared;
    }
}
