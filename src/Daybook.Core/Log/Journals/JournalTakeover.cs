using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Carries out the effects of <see cref="TakeoverMachine"/>, one after the other.</summary>
/// <param name="ledgers">Where the ledgers are.</param>
/// <param name="coordinator">Where the manifest is.</param>
/// <param name="journal">The journal.</param>
/// <param name="scheduler">Runs what waits.</param>
/// <param name="followed">Has read the journal before; null when nothing has.</param>
/// <param name="known">The manifest as it was read before. If it has changed since, the compare-and-set fails,
/// and the takeover begins again.</param>
internal sealed class JournalTakeover(
    ILedgerStore ledgers, ICoordinator coordinator, JournalIdentity journal, Scheduler scheduler, JournalReader? followed = null,
    CoordinationRecord? known = null)
{
    private readonly string _key = journal.Key;
    private readonly JournalReader _reader = followed
        ?? new JournalReader(ledgers, journal.Key, new JournalManifest(), new ChainPages(coordinator, journal.Key));
    private JournalManifest? _found;
    private ILedgerWriter? _writer;
    private ILease? _lease;
    private SequenceNumber? _lastNumber;

    /// <summary>Covers what earlier owners have promised under a shared ceiling.</summary>
    private SequenceNumber _promised;

    /// <summary>Writes the manifest.</summary>
    public ManifestRecord Record { get; init; } = new(coordinator, journal.Key);

    /// <summary>The <see cref="JournalManifest.Swept"/> that the journal gets if it does not exist yet.</summary>
    public long? Swept { get; init; }

    /// <summary>Takeovers that have the same object share their writes to a ceiling's record.</summary>
    public CeilingRecords Ceilings { get; init; } = new(scheduler);

    /// <summary>Gets a manifest whose ceiling covers all that earlier owners have written or promised, and gives it the new owner's
    /// ceilings.</summary>
    public Func<JournalManifest, JournalManifest> Reserve { get; init; } = static manifest => manifest;

    /// <summary>Takes the journal over only if the lease is still valid once the manifest has been read.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/> when it is not; <see cref="ErrorCode.StaleEpoch"/> when another
    /// owner was faster.</exception>
    public ValueTask<Journal> RunAsync(ILease lease, CancellationToken cancellationToken)
    {
        _lease = lease;
        return RunAsync(lease.Epoch, cancellationToken);
    }

    /// <summary>Takes the journal over from any owner. The holder of a lease uses the other overload.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/> when another owner was faster.</exception>
    public async ValueTask<Journal> RunAsync(Epoch leaseEpoch, CancellationToken cancellationToken)
    {
        var machine = new TakeoverMachine(leaseEpoch, journal.Level);
        var effect = TakeoverMachine.Start;
        while (true)
        {
            switch (effect)
            {
                case TakeoverEffect.Done done:
                    if (done.Emptied is { } emptied)
                        await ledgers.DeleteAsync(emptied, cancellationToken).ConfigureAwait(false);
                    foreach (var truncated in done.Manifest.Truncated ?? [])
                        await ledgers.DeleteAsync(truncated, cancellationToken).ConfigureAwait(false);
                    await Record.SweepAsync(_found, done.Manifest, cancellationToken).ConfigureAwait(false);
                    _reader.Manifest = done.Manifest;
                    return new Journal(ledgers, Record, journal, _reader, done.Version, _writer!, done.Next, scheduler);
                case TakeoverEffect.StepDown down:
                    if (down.Orphan is { } orphan)
                        await ledgers.DeleteAsync(orphan, cancellationToken).ConfigureAwait(false);
                    if (known is not null || await HasSameOwnerAsync(cancellationToken).ConfigureAwait(false))
                    {
                        (known, _writer, machine, effect) = (null, null, new(leaseEpoch, journal.Level), TakeoverMachine.Start);
                        break;
                    }
                    throw new DaybookException(ErrorCode.StaleEpoch, $"Another owner took over '{_key}' at the same time.");
                default:
                    effect = await StepUnlessOvertakenAsync(machine, effect, cancellationToken).ConfigureAwait(false);
                    break;
            }
        }
    }

    /// <summary>Whether a write was lost to the earlier owner, which changes the manifest until it is fenced.</summary>
    private async ValueTask<bool> HasSameOwnerAsync(CancellationToken cancellationToken) =>
        _found is not null && await coordinator.ReadAsync(_key, cancellationToken).ConfigureAwait(false) is { } now
        && JournalManifest.Parse(_key, now.Value.Span).Epoch == _found.Epoch;

    /// <summary>A later owner deletes the last ledger if it is empty. That is a lost race, and no loss of data.</summary>
    private async ValueTask<TakeoverEffect> StepUnlessOvertakenAsync(
        TakeoverMachine machine, TakeoverEffect effect, CancellationToken cancellationToken)
    {
        try
        {
            return await StepAsync(machine, effect, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e)
            when (e.Code == ErrorCode.NoSuchLedger && effect is TakeoverEffect.OpenLedger or TakeoverEffect.RecoverLedger)
        {
            if ((await coordinator.ReadAsync(_key, cancellationToken).ConfigureAwait(false))?.Version == machine.ManifestVersion)
                throw;
            return machine.WriteLost();
        }
    }

    private async ValueTask<TakeoverEffect> StepAsync(TakeoverMachine machine, TakeoverEffect effect, CancellationToken cancellationToken)
    {
        switch (effect)
        {
            case TakeoverEffect.ReadManifest:
                var read = known ?? await coordinator.ReadAsync(_key, cancellationToken).ConfigureAwait(false);
                var manifest = _found = read is null ? null : JournalManifest.Parse(_key, read.Value.Span);
                if (manifest is { IsSealed: true })
                    await BookSuccession.SettleAsync(coordinator, cancellationToken).ConfigureAwait(false);
                if (_lease is not null && !await _lease.ConfirmAsync().ConfigureAwait(false))
                    LeaseCheck.ThrowIfInvalid(_lease);
                return machine.ManifestRead(manifest, read?.Version ?? 0);
            case TakeoverEffect.OpenLedger open:
                return await OpenAsync(machine, open.Ledger.Stored, cancellationToken).ConfigureAwait(false);
            case TakeoverEffect.RecoverLedger recover:
                var recovered = await ledgers.RecoverAsync(recover.Ledger.Stored, cancellationToken).ConfigureAwait(false);
                return machine.LedgerClosed(await LastOfAsync(recovered, cancellationToken).ConfigureAwait(false));
            case TakeoverEffect.CreateLedger create:
                var origin = journal.Link(create.Epoch, create.First, create.Previous);
                _writer = await ledgers.CreateAsync(origin.ToBytes(), cancellationToken).ConfigureAwait(false);
                return machine.LedgerCreated(_writer.Id);
            case TakeoverEffect.WriteManifest write:
                return await WriteAsync(machine, write, cancellationToken).ConfigureAwait(false);
            default:
                throw new InvalidOperationException($"No step for {effect}.");
        }
    }

    private async ValueTask<TakeoverEffect> WriteAsync(
        TakeoverMachine machine, TakeoverEffect.WriteManifest write, CancellationToken cancellationToken)
    {
        try
        {
            var manifest = write.ExpectedVersion is null ? write.Manifest with { Swept = Swept } : write.Manifest;
            if (_writer is not null)
            {
                var ceiling = await CeilingOfAsync(manifest, cancellationToken).ConfigureAwait(false);
                manifest = Reserve(manifest with { Ceiling = ceiling, SharedCeiling = null });
            }
            var (stored, version) = await Record.WriteAsync(manifest, write.ExpectedVersion, cancellationToken).ConfigureAwait(false);
            machine.Stored(stored);
            known = null;
            if (_writer is not null)
                return machine.LedgerListed(version);
            if (stored.SharedCeiling is { } shared)
            {
                _promised = await Ceilings[shared].SucceedAsync(coordinator, journal.Partition, stored.Epoch, cancellationToken)
                    .ConfigureAwait(false);
            }
            return machine.EpochRaised(version);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            return machine.WriteLost();
        }
    }

    private async ValueTask<TakeoverEffect> OpenAsync(TakeoverMachine machine, LedgerId ledger, CancellationToken cancellationToken)
    {
        var opened = await _reader.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        return opened.IsClosed
            ? machine.LedgerClosed(await LastOfAsync(opened, cancellationToken).ConfigureAwait(false))
            : machine.LedgerIsOpen();
    }

    /// <summary>The frame of the last entry of a closed ledger; null when it is empty.</summary>
    private async ValueTask<EntryFrame?> LastOfAsync(ILedgerReader closed, CancellationToken cancellationToken)
    {
        if (closed.LastAddConfirmed == EntryId.None)
            return null;
        var (last, at) = (closed.LastAddConfirmed, (uint)closed.LastAddConfirmed.Value);
        var entry = _reader.Replayed.Find(closed.Id, at, at) is [var replayed]
            ? replayed
            : JournalReader.Verified(closed.Id, await closed.ReadAsync(last, cancellationToken).ConfigureAwait(false));
        _reader.Keep(closed, entry.Frame.First); // the replay begins there
        _lastNumber = entry.LastNumber;
        return entry.Frame;
    }

    /// <summary>A manifest that was rebuilt from the ledgers has no ceiling, and its last ledger may be empty.</summary>
    private async ValueTask<SequenceCeiling?> CeilingOfAsync(JournalManifest manifest, CancellationToken cancellationToken)
    {
        if (_lastNumber is null && journal.Level is not null && manifest is { Ceiling: null, Recent: [.., var before, _] })
        {
            var closed = await ledgers.OpenAsync(before.Stored, cancellationToken).ConfigureAwait(false);
            await LastOfAsync(closed, cancellationToken).ConfigureAwait(false);
        }
        return SequenceCeiling.Covering(manifest.Ceiling, SequenceNumber.Max(_lastNumber ?? default, _promised));
    }
}
