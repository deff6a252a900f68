using Daybook.Ledgers;

namespace Daybook.Testing.Compliance;

/// <summary>The compliance suite for implementations of <see cref="ILedgerStore"/>.</summary>
public abstract partial class LedgerStoreCompliance : ComplianceSuite
{
    /// <summary>Opens a store; the first call in a test gives an empty one. The suite does not dispose of it.</summary>
    protected abstract ValueTask<ILedgerStore> OpenStoreAsync();

    /// <summary>Simulates a process crash and reopens the store. Returns null, the default, if its data is not persistent.</summary>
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
