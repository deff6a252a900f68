using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>How far one ownership may promise that its journal gets no more numbers. Safe for many threads.</summary>
internal sealed class JournalCeiling(ProcessCeilings process, Journal journal, PartitionId partition, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly AsyncLock _raising = new(scheduler);

    /// <summary>The highest <see cref="Number"/> so far.</summary>
    private SequenceNumber _highest;

    /// <summary>Every later owner numbers above it. It never falls.</summary>
    public SequenceNumber Number
    {
        get
        {
            var manifest = journal.Manifest;
            var own = manifest.Ceiling?.Number ?? default;
            var shared = SharedOf(manifest)?.LimitOf(partition, manifest.Epoch) ?? default;

            // Copies and sole owners read only the manifests to choose their era, so a new era must be stored there.
            var usable = SequenceNumber.Min(shared, SequenceNumber.EndOf(own.Era));
            lock (_lock)
                return _highest = SequenceNumber.Max(_highest, SequenceNumber.Max(own, usable));
        }
    }

    /// <summary>Stores a ceiling above a number that the clock has reached.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: there is a later owner.</exception>
    public async ValueTask RaiseAsync(SequenceNumber wanted, Func<bool> isOwned)
    {
        using var turn = await _raising.EnterAsync().ConfigureAwait(false);
        if (IsNeeded() && SharedOf(journal.Manifest) is { } shared)
            await shared.RaiseAsync(journal.Coordinator, wanted, () => process.Next!.Number).ConfigureAwait(false);
        if (IsNeeded()) // if the shared record has shown a successor, this write fails and ends the ownership
            await journal.ChangeAsync((now, _) => new(process.Raise(partition, now)), default).ConfigureAwait(false);

        bool IsNeeded() => Number < wanted && isOwned();
    }

    private CeilingRecord? SharedOf(JournalManifest manifest) =>
        manifest is { Ceiling: not null, SharedCeiling: { } number } ? process.Records[number] : null;
}
