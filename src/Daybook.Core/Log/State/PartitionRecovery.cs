using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Log;

/// <summary>Rebuilds a partition's state: from its recovery point and the records since, or from all records (invariant J6). It needs no
/// ownership, and may stop at the end of what is known and go on later. Of the heads it has only those that the runs lack.</summary>
/// <param name="commandWindow">The size of the window.</param>
/// <param name="warn">Receives the failure of a recovery point.</param>
/// <param name="dirtyHeads">The <see cref="HeadChanges.Limit"/>; 0 for a reader that will not write the journal.</param>
[SuppressMessage("Design", "CA1001", Justification = "The cursor releases its reads at the end of the records, or with their token.")]
internal sealed class PartitionRecovery(int commandWindow, Action<DaybookException> warn, int dirtyHeads = 0)
{
    /// <summary>A follower holds this multiple of the limit of dirty heads, as an owner does while its flush lags.</summary>
    private const int FollowerHeads = 2;

    /// <summary>The end of each replayed entry that has changed heads, with the number of its last change.</summary>
    private readonly Queue<(JournalOffset End, long Change)> _marks = [];

    private PartitionState _state = null!;
    private Replay? _replay;
    private JournalCursor? _cursor;
    private JournalOffset _from;
    private JournalOffset _start;
    private long _marked;
    private bool _hasLaterHeads;

    /// <summary>The offset after the last record that was replayed.</summary>
    public JournalOffset Next => _cursor?.Next ?? default;

    /// <summary>Takes the heads when there are too many. Only the owner of the journal has one.</summary>
    public HeadIndexer? Spill { get; set; }

    /// <summary>Identify what was replayed. Only a follower of another process's journal has them.</summary>
    public ReplayMarks? Marks { get; set; }

    /// <summary>Whether it has so many heads that the owner has probably flushed some.</summary>
    public bool IsFlushDue => _state.Streams.Changes.IsDue;

    /// <summary>Whether a follower replays no more until its reader has a manifest with more runs.</summary>
    public bool IsFull => Marks is not null && _state.Streams.Changes.Exceeds(FollowerHeads);

    /// <summary>Reports a recovery point that failed.</summary>
    public void Warn(DaybookException failure) => warn(failure);

    /// <summary>Whether what it has replayed fits a later manifest. After a truncation its commands may be in deleted ledgers, and far
    /// behind the recovery point it is cheaper to start there.</summary>
    public bool CanContinueWith(JournalManifest manifest) => _replay is null
        || (manifest.Start == _start && manifest.ReplayStart.Value - Next.Value <= commandWindow
            && (_state.Streams.IsTracked ? manifest.HeadsEnd >= _replay.HeadsFrom : manifest.Heads is null));

    /// <summary>Continues with a new reader, if its journal has all that was replayed.</summary>
    public async ValueTask<bool> TryResumeAsync(JournalReader journal, CancellationToken cancellationToken)
    {
        if (_cursor is null)
            return true;
        if (Marks is null || !await Marks.AreInAsync(journal, cancellationToken).ConfigureAwait(false))
            return false;
        await _cursor.DisposeAsync().ConfigureAwait(false);
        _cursor = new JournalCursor(journal, Next);
        return true;
    }

    /// <summary>Replays the rest.</summary>
    /// <param name="journal">The records.</param>
    /// <param name="end">The offset at which to stop; what is not known to be confirmed is left out as well.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask<PartitionState> RunAsync(JournalReader journal, JournalOffset end, CancellationToken cancellationToken)
    {
        await ContinueAsync(journal, end, cancellationToken).ConfigureAwait(false);
        await _cursor!.DisposeAsync().ConfigureAwait(false);
        if (Spill is not null && journal.Manifest.Heads?.End.Value == 0) // completes a conversion
            await Spill.SpillAsync(_state.Streams, Next, cancellationToken).ConfigureAwait(false);
        _state.Commands.EndFilling();
        return _state;
    }

    /// <summary>Replays what has come since the last time. The parameters are those of <see cref="RunAsync"/>;
    /// only <see cref="TryResumeAsync"/> changes the reader.</summary>
    public async ValueTask ContinueAsync(JournalReader journal, JournalOffset end, CancellationToken cancellationToken)
    {
        if (_cursor is null)
        {
            if (Marks is not null)
                await Marks.BeginAsync(journal, cancellationToken).ConfigureAwait(false);
            (_start, _from) = (journal.Manifest.Start, await RestoreAsync(journal, cancellationToken).ConfigureAwait(false));
            (_replay, _cursor) = (new Replay(_state), new JournalCursor(journal, _from));
            Mark();
        }
        Follow(journal.Manifest);
        while (!IsFull && await _cursor.ReadAsync(end, cancellationToken).ConfigureAwait(false) is { } entry)
        {
            _replay!.Apply(entry, _from);
            journal.Replayed.Add(entry);
            Marks?.Add(entry);
            if (Mark() && _state.Streams.Changes.IsDue)
            {
                await RelieveAsync(cancellationToken).ConfigureAwait(false);
                Follow(journal.Manifest);
            }
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Waits until there may be more to replay.</summary>
    /// <returns>False when the ledger has ended, so that only a longer chain can have more.</returns>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) => _cursor!.WaitAsync(cancellationToken);

    private bool Mark()
    {
        if (_marked == _state.Streams.Changes.Added)
            return false;
        _marks.Enqueue((Next, _marked = _state.Streams.Changes.Added));
        return true;
    }

    /// <summary>Drops the heads that the runs have, and skips the records that they stand for.</summary>
    private void Follow(JournalManifest manifest)
    {
        _hasLaterHeads |= manifest is { Heads: not null, HeadsEnd.Value: 0 }; // the runs of an unfinished conversion
        if (manifest.HeadsEnd is var end && end <= _replay!.HeadsFrom)
            return;
        (_replay.HeadsFrom, _state.Streams.IsPartial, _hasLaterHeads) = (end, true, false);
        while (_marks.TryPeek(out var mark) && mark.End <= end)
            _state.Streams.Release(_marks.Dequeue().Change);
    }

    private async ValueTask RelieveAsync(CancellationToken cancellationToken)
    {
        if (Spill is not null)
        {
            await Spill.SpillAsync(_state.Streams, _hasLaterHeads ? default : Next, cancellationToken).ConfigureAwait(false);
            _marks.Clear();
        }
        else if (_cursor is null && IsFull)
        {
            throw new DaybookException(ErrorCode.Unavailable, "The owner has not moved the streams of the recovery point into runs yet.");
        }
    }

    /// <summary>A recovery point that cannot be read is passed over while the records are all there;
    /// it never decides what is true. A follower fails instead, because the owner may just have replaced it.</summary>
    /// <returns>Where the replay begins.</returns>
    private async ValueTask<JournalOffset> RestoreAsync(JournalReader journal, CancellationToken cancellationToken)
    {
        var manifest = journal.Manifest;
        _hasLaterHeads = manifest is { HeadsEnd.Value: 0, RecoveryPoint.Heads: null };
        if (manifest.RecoveryPoint is { } point)
        {
            try
            {
                var restore = new RecoveryPointRestore(_state = PartitionState.ToFill(commandWindow, dirtyHeads))
                {
                    SkipsStreams = manifest.HeadsEnd.Value > 0, Relieve = RelieveAsync,
                };
                await restore.ReadAsync(journal, point.Ledger, cancellationToken).ConfigureAwait(false);
                return restore.Heads > manifest.HeadsEnd ? throw LacksRuns(point, restore.Heads.Value) : point.Offset;
            }
            catch (DaybookException e) when (Marks is null && manifest.Start == default
                && e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger)
            {
                warn(e);
            }
        }
        _state = PartitionState.ToFill(commandWindow, dirtyHeads);
        return manifest.Start;
    }

    private static DaybookException LacksRuns(RecoveryPoint point, JournalOffset needed) => new(ErrorCode.Corrupted,
        $"The recovery point in ledger {point.Ledger} needs the heads of the streams up to offset {needed}, but their runs are missing. " +
        "Restore the book from a backup.");
}
