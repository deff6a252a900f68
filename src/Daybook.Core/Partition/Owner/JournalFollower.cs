using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// The replay of a journal that another process writes. It only reads, and only what is confirmed, which is a beginning of what a takeover
/// finds (invariants J1, J6). A store can lose its tail all the same, so with each new reader the replay is checked against the journal.
/// </summary>
/// <param name="storage">The store of the book.</param>
/// <param name="journal">Which journal.</param>
/// <param name="newRecovery">Makes an empty recovery.</param>
internal sealed class JournalFollower(StoredBook storage, JournalIdentity journal, Func<PartitionRecovery> newRecovery)
{
    private bool _isChecked;

    public string Key => journal.Key;

    public PartitionRecovery Recovery { get; private set; } = newRecovery();

    /// <summary>What has read the journal; the takeover continues with it.</summary>
    public JournalReader Reader { get; private set; } = storage.NewReader(journal.Partition);

    /// <summary>The manifest as it was read last; null when it was not, or is in doubt.</summary>
    public CoordinationRecord? Manifest { get; private set; }

    /// <summary>Reads how the chain continues, and how far the runs of heads reach.</summary>
    /// <returns>False when there is no journal yet.</returns>
    public async ValueTask<bool> ReadManifestAsync(CancellationToken cancellationToken)
    {
        if (await storage.Coordinator.ReadAsync(journal.Key, cancellationToken).ConfigureAwait(false) is not { } record)
            return false;
        if (Reader.Follow(record.Value.Span)) // a new ledger may continue another history
        {
            Doubt();
            Reader.Follow(record.Value.Span);
        }
        Manifest = record;
        await AdoptAsync(Reader, cancellationToken).ConfigureAwait(false);
        return Reader.Manifest.Recent.Count > 0;
    }

    /// <summary>Replays what is confirmed, as far as the memory for heads allows.</summary>
    public ValueTask CatchUpAsync(CancellationToken cancellationToken)
    {
        Recovery.Marks ??= new ReplayMarks();
        return Recovery.ContinueAsync(Reader, new JournalOffset(long.MaxValue), cancellationToken);
    }

    /// <summary>Forgets all that it knows of the store. The replay is kept until it can be checked.</summary>
    public void Doubt() => (Reader, Manifest, _isChecked) = (storage.NewReader(journal.Partition), null, false);

    /// <summary>Forgets the replay.</summary>
    public void Discard() => Recovery = newRecovery();

    /// <summary>Replays what is left of a journal that was taken over. When ledgers that were to come next have been deleted meanwhile, it
    /// starts again from the recovery point.</summary>
    public async ValueTask<PartitionState> FinishAsync(Journal taken, HeadIndexer heads, CancellationToken cancellationToken)
    {
        if (Recovery.Next > taken.RecoveredNext)
            Discard();
        await AdoptAsync(taken.Reader, cancellationToken).ConfigureAwait(false);
        try
        {
            return await RunAsync().ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.NoSuchLedger or ErrorCode.Truncated)
        {
            Discard();
            return await RunAsync().ConfigureAwait(false);
        }

        ValueTask<PartitionState> RunAsync()
        {
            (Recovery.Spill, Recovery.Marks) = (heads, null);
            return Recovery.RunAsync(taken.Reader, taken.RecoveredNext, cancellationToken);
        }
    }

    /// <summary>Keeps the replay only if it fits the reader's manifest and has the same history.</summary>
    private async ValueTask AdoptAsync(JournalReader reader, CancellationToken cancellationToken)
    {
        if (!Recovery.CanContinueWith(reader.Manifest)
            || (!_isChecked && !await Recovery.TryResumeAsync(reader, cancellationToken).ConfigureAwait(false)))
            Discard();
        _isChecked = true;
    }
}
