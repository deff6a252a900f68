using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Keeps the clock of a process above what earlier owners have written or promised, and chooses its ceilings.</summary>
internal sealed class BookSequencer(SequenceClock clock, PartitionMap map, Scheduler scheduler)
{
    /// <summary>With several owners, a ceiling is written this rarely, and a successor starts at most this far ahead.</summary>
    private static readonly TimeSpan s_reserved = TimeSpan.FromSeconds(1);

    private readonly AsyncLock _beginning = new(scheduler);
    private volatile ILease? _book;

    /// <summary>The record that this process's owners share; -1 until the first needs one.</summary>
    private int _shared = -1;

    public SequenceClock Clock => clock;

    public CeilingRecords Ceilings { get; } = new(scheduler);

    /// <summary>Held from numbering an entry until the store has accepted it, where both must have the same order.</summary>
    public Lock Appending { get; } = new();

    /// <summary>The ceiling that an owner stores now; null while entries get no numbers.</summary>
    public SequenceCeiling? NextCeiling => clock.Now is not { IsStored: true } now ? null
        : clock.IsSole ? new(now.Era, long.MaxValue, _book?.Epoch.Value ?? 0) : new(now.Era, now.Ticks + s_reserved.Ticks);

    /// <summary>Gives a sole owner an era above those of all journals, once for each lease of the book .</summary>
    public async ValueTask BeginAsync(OwnedBook book, CancellationToken cancellationToken)
    {
        if (book.Lease is null)
            return;
        using var turn = await _beginning.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (book.Lease != _book && clock.Now is { IsStored: true } now)
        {
            var era = now.Era;
            foreach (var some in map.All.Chunk(16))
                era = (await Task.WhenAll(some.Select(EraOfAsync)).ConfigureAwait(false)).Append(era).Max();
            clock.MovePast(SequenceNumber.EndOf(era));
        }
        _book = book.Lease;

        async Task<int> EraOfAsync(PartitionId partition)
        {
            var manifest = book.Storage.Follow(partition);
            try
            {
                await manifest.RefreshAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
            {
                // That partition's takeover reports it, and must not keep the others from serving.
            }
            return manifest.Now.Ceiling?.Era ?? 0;
        }
    }

    /// <inheritdoc cref="JournalTakeover.Reserve"/>
    public JournalManifest Reserve(PartitionId partition, JournalManifest manifest)
    {
        var found = manifest.Ceiling;
        if (found is not null && !(clock.IsSole && found == NextCeiling))
            clock.MovePast(found.Number);
        return manifest with
        {
            Ceiling = clock.IsSole ? NextCeiling : SequenceCeiling.Covering(found, clock.Now),
            SharedCeiling = SharedCeilingFor(partition, manifest),
        };
    }

    /// <summary>
    /// The <see cref="JournalManifest.SharedCeiling"/> of a journal that is owned here. It is the number of the process's first partition,
    /// so a book never has more records than partitions. Two processes may get the same one, which is safe.
    /// </summary>
    /// <returns>Null for a sole owner, and while an older release could take the journal over.</returns>
    public int? SharedCeilingFor(PartitionId partition, JournalManifest manifest)
    {
        if (clock.IsSole || manifest.WritesAt < BookLevels.V06)
            return null;
        Interlocked.CompareExchange(ref _shared, partition.Value, -1);
        return _shared;
    }

    /// <summary>Stores a sole owner's era if it began after the takeover. Readers of the ledgers cannot ask for that.</summary>
    public void RenewIfOutdated(PartitionOwner owner, JobSupervisor jobs)
    {
        if (clock.IsSole && !owner.Sequencer.IsReserved(clock.Now))
            jobs.StartOnce(new("sequence-era") { Partition = owner.Id }, (_, _) => owner.Sequencer.ReserveAsync(clock.Now), owner.Ended);
    }
}
