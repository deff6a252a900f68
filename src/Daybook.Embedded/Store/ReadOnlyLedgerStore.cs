using Daybook.Embedded.Files;
using Daybook.Embedded.Store.Reading;
using Daybook.Ledgers;

namespace Daybook.Embedded.Store;

/// <summary>
/// The ledgers in a folder as <see cref="EmbeddedLedgerStore"/> would recover them, without writing anything: the format stays what it is,
/// and a torn tail is skipped instead of truncated. Any number of them can be open on a folder, but no writer at the same time.
/// </summary>
internal sealed class ReadOnlyLedgerStore : ILedgerStore, IDisposable
{
    private readonly EmbeddedLedgerStoreOptions _options;
    private readonly DataFolder _folder;
    private readonly IReadOnlyDictionary<LedgerId, LedgerState> _ledgers;
    private readonly IReadOnlyList<Segment> _segments;

    private ReadOnlyLedgerStore(DataFolder folder, EmbeddedLedgerStoreOptions options)
    {
        _options = options;
        _folder = folder;
        (_ledgers, _segments) = new StoreRecovery(folder, _options).Read();
    }

    public int MaxEntryBytes => _options.MaxEntryBytes;

    public bool OrdersAcrossLedgers => true;

    public bool ListsLocally => true;

    /// <param name="folder">The full path of an existing store.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>, <see cref="ErrorCode.NewerFormat"/>,
    /// <see cref="ErrorCode.Corrupted"/>.</exception>
    public static ReadOnlyLedgerStore Open(string folder, EmbeddedLedgerStoreOptions? options = null)
    {
        var opened = DataFolder.Open(Daybook.Files.PhysicalFileSystem.ReadOnly, folder, "ledgers", EmbeddedLedgerStore.FormatVersion);
        try
        {
            return new ReadOnlyLedgerStore(opened, options ?? new());
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        _ledgers.TryGetValue(ledger, out var found)
            ? new(new EmbeddedLedgerReader(found, _options.Scheduler))
            : throw LedgerErrors.NoSuchLedger(ledger);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => _ledgers.Keys.ToAsyncEnumerable();

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        throw ReadOnly();

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) => throw ReadOnly();

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) => throw ReadOnly();

    public void Dispose()
    {
        foreach (var segment in _segments)
            segment.Release();
        _folder.Dispose();
    }

    private DaybookException ReadOnly() => new(ErrorCode.InvalidArgument, $"The ledgers in '{_folder.Path}' were opened read-only.");
}
