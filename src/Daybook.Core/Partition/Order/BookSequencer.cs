using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Keeps the clock of a process above what earlier owners have written or promised.</summary>
internal sealed class BookSequencer(SequenceClock clock, PartitionMap map, Scheduler scheduler)
{
    private readonly AsyncLock _beginning = new(scheduler);
    private volatile ILease? _book;

    public SequenceClock Clock => clock;

    public ProcessCeilings Ceilings => field ?? Interlocked.CompareExchange(ref field, NewCeilings(), null) ?? field;

    /// <summary>Held from numbering an entry until the store has accepted it, where both must have the same order.</summary>
    public Lock Appending { get; } = new();

    /// <summary>Gives a sole owner an era above those of all journals, once for each lease of the book .</summary>
    public async ValueTask BeginAsync(OwnedBook book, CancellationToken cancellationToken)
    {
        if (book.Lease is null)
            return;
        using var turn = await _beginning.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (book.Lease != _book)
        {
            var era = clock.Now.Era;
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

    /// <summary>Stores a sole owner's era if it began after the takeover. Readers of the ledgers cannot ask for that.</summary>
    public void RenewIfOutdated(PartitionOwner owner, JobSupervisor jobs)
    {
        if (clock.IsSole && !owner.Sequencer.IsReserved(clock.Now))
            jobs.StartOnce(new("sequence-era") { Partition = owner.Id }, (_, _) => owner.Sequencer.ReserveAsync(clock.Now), owner.Ended);
    }

    private ProcessCeilings NewCeilings() => new(clock, scheduler) { Holder = () => _book?.Epoch.Value ?? 0 };
}
