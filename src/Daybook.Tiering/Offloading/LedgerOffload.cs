using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Offloading;

/// <summary>
/// Moves a closed ledger to the under-store (invariant K5): note the attempt, copy, read back, complete by compare-and-set; later delete
/// the ledger from its own store. Whatever ends in between, the ledger can be read,
/// and the objects that nothing refers to go with the next attempt, or with the ledger.
/// </summary>
internal sealed class LedgerOffload(ILedgerStore ledgers, IUnderStore under, LedgerCopies copies, Scheduler scheduler, TimeProvider time)
{
    private static readonly byte[] s_rootMarker = "A Daybook keeps ledgers here.\n"u8.ToArray();

    private readonly CopiedObjects _objects = new(under);

    /// <inheritdoc cref="CopiedObjects.Rest"/>
    public Func<CancellationToken, ValueTask> Rest { set => _objects.Rest = value; }

    /// <summary>Copies a ledger, unless it is open or somebody else has done so.</summary>
    /// <returns>Whether the copy is complete.</returns>
    public async ValueTask<bool> CopyAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (!(await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false)).IsClosed)
            return false;
        var found = await copies.ReadAsync(ledger, cancellationToken).ConfigureAwait(false);
        return found is { Copy.State: not CopyState.Begun }
            ? found.Value.Copy.State == CopyState.Complete
            : await CopyAsync(ledger, found?.Version, isAgain: false, cancellationToken).ConfigureAwait(false);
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
                $"Ledger {ledger} has no complete copy in {under.Place}; it stays in its original store.");
        try
        {
            await _objects.VerifyAsync(copy, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            if (!await CopyAsync(ledger, version, isAgain: true, cancellationToken).ConfigureAwait(false))
                throw;
        }
        await ledgers.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the objects of a ledger that was deleted, and then its record.</summary>
    public async ValueTask CollectAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (await copies.ReadAsync(ledger, cancellationToken).ConfigureAwait(false) is not ({ State: CopyState.Deleted } copy, var version))
            return;
        if (!copy.IsShared)
            await DeleteObjectsAsync(copy.Objects[..copy.Objects.LastIndexOf('/')], except: null, cancellationToken).ConfigureAwait(false);
        await copies.Records.DeleteAsync(ledger, version, cancellationToken).ConfigureAwait(false);
    }

    /// <param name="ledger">The ledger.</param>
    /// <param name="version">The version of its record; null for none.</param>
    /// <param name="isAgain">Whether there is a complete copy, which counts until the new one does.</param>
    /// <param name="cancellationToken">Stops between two steps.</param>
    /// <returns>False when somebody else copied or deleted the ledger meanwhile.</returns>
    private async ValueTask<bool> CopyAsync(LedgerId ledger, long? version, bool isAgain, CancellationToken cancellationToken)
    {
        var top = $"{await FindRootAsync(cancellationToken).ConfigureAwait(false)}/{ledger}";
        var begun = new LedgerCopy { State = CopyState.Begun, Objects = $"{top}/{scheduler.NewId():N}" };
        try
        {
            if (!isAgain)
                version = await copies.WriteAsync(ledger, begun, version, cancellationToken).ConfigureAwait(false);
            var complete = await StoreAsync(ledger, begun, cancellationToken).ConfigureAwait(false);
            await copies.WriteAsync(ledger, complete, version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            if (await copies.FindAsync(ledger, cancellationToken).ConfigureAwait(false) is { } winner && winner.Objects == begun.Objects)
                return true;
            await DeleteObjectsAsync(begun.Objects, except: null, cancellationToken).ConfigureAwait(false);
            return false;
        }
        await DeleteObjectsAsync(top, except: begun.Objects, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>The prefix of all objects of the book. A marker object there proves that this is the same under-store as before: an
    /// unmounted disk or another bucket must not take the only copy of anything.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>: it is a different one.</exception>
    private async ValueTask<string> FindRootAsync(CancellationToken cancellationToken)
    {
        var proposed = scheduler.NewId().ToString("N");
        var root = await copies.Records.EstablishRootAsync(
            proposed, () => under.PutAsync($"{proposed}/book", s_rootMarker, cancellationToken), cancellationToken).ConfigureAwait(false);
        await under.ReadAsync($"{root}/book", 0, new byte[s_rootMarker.Length], cancellationToken).ConfigureAwait(false);
        return root;
    }

    private async ValueTask<LedgerCopy> StoreAsync(LedgerId ledger, LedgerCopy begun, CancellationToken cancellationToken)
    {
        // Opened after the attempt was noted: a deletion removes the ledger first, and then looks for the note.
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        var copy = await _objects.StoreAsync(reader, reader.LastAddConfirmed, default, begun, cancellationToken).ConfigureAwait(false);
        return copy with { Completed = time.GetUtcNow() };
    }

    private async ValueTask DeleteObjectsAsync(string prefix, string? except, CancellationToken cancellationToken)
    {
        await foreach (var name in under.ListAsync(prefix, cancellationToken).ConfigureAwait(false))
        {
            if (except is not null && name.StartsWith(except + "/", StringComparison.Ordinal))
                continue;
            await under.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
            await _objects.Rest(cancellationToken).ConfigureAwait(false);
        }
    }
}
