using Daybook.Ledgers;

namespace Daybook.Testing.Compliance;

/// <summary>
/// The tests that every <see cref="ILedgerStore"/> (storage for event logs) must pass. Derive from this class to test your own.
/// </summary>
public abstract partial class LedgerStoreCompliance : ComplianceSuite
{
    /// <summary>
    /// Opens the ledger store under test. The first call in each test must return an empty store. The suite does not dispose of it.
    /// </summary>
    protected abstract ValueTask<ILedgerStore> OpenStoreAsync();

    /// <summary>
    /// Override this to simulate a process crash and return the reopened store. By default it returns null, which means that the store's
    /// data does not survive a restart.
    /// </summary>
    /// <param name="store">The store as it was opened.</param>
    protected virtual ValueTask<ILedgerStore?> RestartAsync(ILedgerStore store) => ValueTask.FromResult<ILedgerStore?>(null);

    private static async Task AppendAsync(ILedgerWriter writer, int count)
    {
        var first = writer.LastAddConfirmed.Value + 1;
        for (var i = first; i < first + count; i++)
            Expect.Equal(new EntryId(i), await Expect.SoonAsync(writer.AppendAsync(Bytes(i))));
    }

    private static async Task ExpectEntriesAsync(ILedgerReader reader, long count)
    {
        Expect.Equal(new EntryId(count - 1), reader.LastAddConfirmed);
        var next = new EntryId(0);
        await foreach (var entry in reader.ReadAsync(new EntryId(0), new EntryId(count - 1)))
        {
            Expect.Equal(next, entry.Id);
            Expect.Bytes(Bytes(next.Value), entry.Data);
            next = next.Next;
        }
        Expect.Equal(count, next.Value);
    }
}
