using Daybook.Core.Log;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Files;
using Daybook.Embedded.Store;
using Daybook.Files;

namespace Daybook.Embedded;

/// <summary>Opens a folder read-only if its book must migrate, so that a refused start leaves every file as it was.</summary>
/// <param name="ledgers">The folder of the ledgers.</param>
/// <param name="coordination">The full path of the coordinator's folder.</param>
/// <param name="options">The options of the ledger store.</param>
internal sealed class UnmigratedFolder(AwaitedFolder ledgers, string coordination, EmbeddedLedgerStoreOptions? options)
{
    /// <summary>A standby tries to open the folder many times a second.</summary>
    private bool _isMigrated;

    /// <inheritdoc cref="BookSetup.OpenUnmigrated"/>
    public async ValueTask<StoredBook?> TryOpenAsync(CancellationToken cancellationToken)
    {
        _isMigrated = _isMigrated || !MayNeedMigration();
        return _isMigrated ? null : await StoredBook.AttachAsync(
            async _ => await ledgers.OpenAsync((path, _) => Task.FromResult(ReadOnlyLedgerStore.Open(path, options))).ConfigureAwait(false),
            async _ => await ReadOnlyFolder.OpenCoordinatorAsync(coordination).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>It takes no lock, which could make another process fail to open the folder.</summary>
    private bool MayNeedMigration()
    {
        try
        {
            var path = Path.Combine(coordination, RecordsFile.Name);
            return File.Exists(path) && CoordinationFile.TryRead(SmallFiles.ReadAll(PhysicalFileSystem.ReadOnly, path)) is { } state
                && StoredBook.MayNeedMigration(state.Records);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // the coordinator reports it
        }
    }
}
