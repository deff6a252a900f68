using Daybook.Ledgers;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Offloading;

/// <summary>
/// Moves a closed ledger to the under-store (invariant K5): note the attempt, copy, read back, complete by compare-and-set; later delete
/// the ledger from its own store. Whatever ends in between, the ledger can be read, and the objects that nothing refers to go with the next
/// attempt, or with the ledger.
/// </summary>
internal sealed class LedgerOffload(
    ILedgerStore ledgers, LedgerCopies copies, RootOwnership ownership, ObjectCollector collector, PacedUnderStore paced,
    TieringOptions options)
{
    private readonly CopiedObjects _objects = new(options.UnderStore);

    /// <inheritdoc cref="CopiedObjects.Rest"/>
    public Func<CancellationToken, ValueTask> Rest { set => _objects.Rest = paced.Rest = value; }

    /// <summary>Copies a ledger, unless it is open or somebody else has done so.</summary>
    /// <returns>Whether the copy is complete.</returns>
    public async ValueTask<bool> CopyAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (!(await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false)).IsClosed)
            return false;
        var found = await copies.ReadAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (found is { Copy.State: not CopyState.Begun })
            return found.Value.Copy.State == CopyState.Complete;
        var root = await ownership.EstablishAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // An interrupted attempt is continued, not deleted: in a snapshot of this book, it may have been completed.
            if (found is var (begun, version) && begun.Root == root)
                return await AttemptAsync(ledger, begun, version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.VersionMismatch or ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            // Its objects are damaged or lost.
        }
        return await BeginAsync(root, ledger, found, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether a ledger is still in its own store.</summary>
    public async ValueTask<bool> IsKeptAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        await ledgers.TryOpenAsync(ledger, cancellationToken).ConfigureAwait(false) is not null;

    /// <summary>Deletes a ledger from its own store. The copy stays, and is the only one from then on.</summary>
    /// <remarks>A copy that was damaged meanwhile is made again.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/> when there is no complete copy (invariant K8), or the
    /// under-store failed. The ledger is still there.</exception>
    public async ValueTask DropAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (await copies.ReadAsync(ledger, cancellationToken).ConfigureAwait(false) is not ({ State: CopyState.Complete } copy,
            var version))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Ledger {ledger} has no complete copy in {options.UnderStore.Place}; it stays in its original store.");
        try
        {
            await _objects.VerifyAsync(copy, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            // The damaged copy counts until the new one does.
            var again = NewAttempt(await ownership.EstablishAsync(cancellationToken).ConfigureAwait(false), ledger, copy);
            if (!await AttemptAsync(ledger, again, version, cancellationToken).ConfigureAwait(false))
                throw;
        }
        await ledgers.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<bool> BeginAsync(
        string root, LedgerId ledger, (LedgerCopy Copy, long Version)? earlier, CancellationToken cancellationToken)
    {
        var begun = NewAttempt(root, ledger, earlier?.Copy);
        return await TryWriteAsync(ledger, begun, earlier?.Version, cancellationToken).ConfigureAwait(false) is { } version
            && await AttemptAsync(ledger, begun, version, cancellationToken).ConfigureAwait(false);
    }

    private LedgerCopy NewAttempt(string root, LedgerId ledger, LedgerCopy? earlier)
    {
        var (id, series) = (options.Scheduler.NewId().ToString("N"), earlier?.Series ?? "");
        return new LedgerCopy { State = CopyState.Begun, Objects = $"{root}/{ledger}/{series}{id[series.Length..]}" };
    }

    /// <summary>Stores the objects, completes the record, and deletes the objects of earlier attempts.</summary>
    /// <returns>False when somebody else copied or deleted the ledger meanwhile.</returns>
    private async ValueTask<bool> AttemptAsync(LedgerId ledger, LedgerCopy begun, long version, CancellationToken cancellationToken)
    {
        // Opened after the attempt was noted: a deletion removes the ledger first, and then looks for the note.
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        var complete = await _objects.StoreAsync(reader, reader.LastAddConfirmed, default, begun, cancellationToken).ConfigureAwait(false)
            with { Completed = options.Time.GetUtcNow() };

        // Listed before the record is complete, so that no later attempt is among them.
        var listed = await collector.ListAsync(begun.Root, ledger, begun, cancellationToken).ConfigureAwait(false);
        var isWinner = await TryWriteAsync(ledger, complete, version, cancellationToken).ConfigureAwait(false) is not null;
        if (!isWinner && (await copies.FindAsync(ledger, cancellationToken).ConfigureAwait(false))?.Objects == begun.Objects)
            return true;
        await collector.TryDeleteAsync(begun.Root, ledger, listed.FindAll(name => complete.Has(name) != isWinner), cancellationToken)
            .ConfigureAwait(false);
        return isWinner;
    }

    /// <returns>The new version of the record; null if somebody else has written it.</returns>
    private async ValueTask<long?> TryWriteAsync(LedgerId ledger, LedgerCopy copy, long? version, CancellationToken cancellationToken)
    {
        try
        {
            return await copies.WriteAsync(ledger, copy, version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            return null;
        }
    }
}
