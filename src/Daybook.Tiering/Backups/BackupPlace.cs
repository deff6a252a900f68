using Daybook.Tiering.Backups;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering;

/// <summary>Lists, verifies and deletes the backups in a folder or in object storage.</summary>
/// <param name="under">The under-store.</param>
public sealed class BackupPlace(IUnderStore under)
{
    private readonly BackupObjects _objects = new(under);

    /// <summary>Lists the complete backups, oldest first.</summary>
    /// <exception cref="DaybookException">A manifest is damaged or of a newer format, or the under-store is unavailable.</exception>
    public async ValueTask<IReadOnlyList<Backup>> ListAsync(CancellationToken cancellationToken = default) =>
        [.. from backup in await _objects.ReadAllAsync(cancellationToken).ConfigureAwait(false)
            select new Backup(backup.Name, backup.Manifest.Taken, backup.Manifest.Position)];

    /// <summary>Lists the names of backups that are in progress or were interrupted.</summary>
    /// <remarks>While one exists, no backed-up ledgers are deleted.</remarks>
    public async ValueTask<IReadOnlyList<string>> UnfinishedAsync(CancellationToken cancellationToken = default) =>
        [.. from backup in await _objects.ListAsync(cancellationToken).ConfigureAwait(false) where !backup.IsWhole select backup.Name];

    /// <summary>
    /// Checks that a backup is complete and undamaged, by reading all of its data and verifying the checksums. Returns the problems found.
    /// </summary>
    /// <remarks>It also checks that the backup's ledgers are consistent.</remarks>
    /// <param name="name">The backup's name, or null for all backups. Shared objects are read once.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>
    /// A description of each missing or damaged object, with the affected backups and a remedy. Empty if there are no problems.
    /// </returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>: there is no such backup.
    /// <see cref="ErrorCode.Unavailable"/>.</exception>
    public async ValueTask<IReadOnlyList<string>> VerifyAsync(string? name = null, CancellationToken cancellationToken = default)
    {
        var (found, needed) = (new List<string>(), new Dictionary<string, NeededLedger>(StringComparer.Ordinal));
        var chains = new BackupChains(under);
        foreach (var (backup, isWhole) in name is null ? await _objects.ListAsync(cancellationToken).ConfigureAwait(false) : [(name, true)])
        {
            try
            {
                if (isWhole)
                    await AddAsync(backup, needed, chains, found, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchObject && name is null)
            {
                if (!await WereDroppedAsync([backup], cancellationToken).ConfigureAwait(false))
                    throw;
            }
        }
        foreach (var (ledger, copy, backups) in needed.Values)
        {
            try
            {
                await new CopiedObjects(under).VerifyAsync(copy, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
            {
                if (name is null && await WereDroppedAsync(backups, cancellationToken).ConfigureAwait(false))
                    continue;
                found.Add($"Ledger {ledger} of backup {string.Join(", ", backups)}: {e.Message} Or delete the object and back up again: " +
                    "a book that has the ledger copies it again.");
            }
        }
        return found;
    }

    /// <summary>Deletes a backup, and the data that no other backup needs.</summary>
    /// <remarks>If another backup is in progress, the data is kept until the next call.</remarks>
    /// <param name="name">The backup's name. An interrupted backup can also be deleted.</param>
    /// <param name="cancellationToken">Cancels the operation. Call the method again to finish it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>: there is no such backup.
    /// <see cref="ErrorCode.Unavailable"/>.</exception>
    public ValueTask DropAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return _objects.DropAsync(name, cancellationToken);
    }

    private async ValueTask<bool> WereDroppedAsync(List<string> backups, CancellationToken cancellationToken) =>
        !(await _objects.ListAsync(cancellationToken).ConfigureAwait(false)).Any(each => each.IsWhole && backups.Contains(each.Name));

    /// <summary>Adds what a backup needs; a manifest that cannot be read is a problem of its own.</summary>
    private async ValueTask AddAsync(string backup, Dictionary<string, NeededLedger> needed, BackupChains chains, List<string> found,
        CancellationToken cancellationToken)
    {
        try
        {
            var image = await _objects.ReadAsync(backup, cancellationToken).ConfigureAwait(false);
            foreach (var (ledger, copy) in image.Copies())
            {
                if (!needed.TryGetValue(copy.Objects, out var known))
                    needed[copy.Objects] = known = new NeededLedger(ledger, copy, []);
                known.Backups.Add(backup);
            }
            foreach (var ledger in await chains.FindMisfitsAsync(image, cancellationToken).ConfigureAwait(false))
                found.Add($"Ledger {ledger} of backup {backup} does not fit its journal: it was taken from the backup of a copy of the " +
                    "book. Do not restore this backup. Back up again, and drop it.");
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
        {
            found.Add(e.Message);
        }
    }

    /// <param name="Ledger">A ledger.</param>
    /// <param name="Copy">Its copy.</param>
    /// <param name="Backups">The names of all backups that cannot be restored without it.</param>
    private sealed record NeededLedger(LedgerId Ledger, LedgerCopy Copy, List<string> Backups);
}
