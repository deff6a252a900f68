namespace Daybook.Core.Log;

/// <summary>Rebuilds a partition's state: from its recovery point and the records since, or from all records (invariant J6). It needs no
/// ownership, and may stop at the end of what is known and go on later.</summary>
internal sealed class PartitionRecovery(int commandWindow, Action<DaybookException> warn)
{
    private PartitionState? _state;
    private Replay? _replay;
    private JournalCursor? _cursor;
    private JournalOffset _from;

    /// <summary>The offset after the last record that was replayed.</summary>
    public JournalOffset Next => _cursor?.Next ?? default;

    /// <summary>Reports a recovery point that failed.</summary>
    public void Warn(DaybookException failure) => warn(failure);

    /// <summary>Replays the rest.</summary>
    /// <param name="journal">The records.</param>
    /// <param name="end">The offset at which to stop; what is not known to be confirmed is left out as well.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask<PartitionState> RunAsync(JournalReader journal, JournalOffset end, CancellationToken cancellationToken)
    {
        await ContinueAsync(journal, end, cancellationToken).ConfigureAwait(false);
        await _cursor!.DisposeAsync().ConfigureAwait(false);
        _state!.Commands.EndFilling();
        return _state;
    }

    /// <summary>Replays what has come since the last time. The parameters are those of <see cref="RunAsync"/>;
    /// the reader must be the same each time.</summary>
    public async ValueTask ContinueAsync(JournalReader journal, JournalOffset end, CancellationToken cancellationToken)
    {
        if (_cursor is null)
        {
            (_state, _from) = await RestoreAsync(journal, cancellationToken).ConfigureAwait(false);
            (_replay, _cursor) = (new Replay(_state), new JournalCursor(journal, _from));
        }
        while (await _cursor.ReadAsync(end, cancellationToken).ConfigureAwait(false) is { } entry)
        {
            _replay!.Apply(entry, _from);
            journal.Replayed.Add(entry);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Waits until there may be more to replay.</summary>
    /// <returns>False when the ledger has ended, so that only a longer chain can have more.</returns>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) => _cursor!.WaitAsync(cancellationToken);

    /// <summary>A recovery point that cannot be read is passed over while the records are all there;
    /// it never decides what is true.</summary>
    private async ValueTask<(PartitionState State, JournalOffset From)> RestoreAsync(JournalReader journal,
        CancellationToken cancellationToken)
    {
        if (journal.Manifest.RecoveryPoint is { } point)
        {
            try
            {
                var restore = new RecoveryPointRestore(PartitionState.ToFill(commandWindow));
                return (await restore.ReadAsync(journal, point.Ledger, cancellationToken).ConfigureAwait(false), point.Offset);
            }
            catch (DaybookException e) when (journal.Manifest.Start == default && e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger)
            {
                warn(e);
            }
        }
        return (PartitionState.ToFill(commandWindow), journal.Manifest.Start);
    }
}
