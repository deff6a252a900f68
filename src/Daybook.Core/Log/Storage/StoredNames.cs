using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>
/// Proves that a book has no event or result of a type, so that the type may change freely during development. It searches the bytes of
/// all ledgers, which includes prepared transactions. An accidental match only means that nothing is proved.
/// </summary>
internal static class StoredNames
{
    private const long MaxBytes = 128 << 20;

    /// <returns>The names that no ledger contains. None if the book is large, or if another process may be writing to it.</returns>
    public static async ValueTask<IReadOnlyCollection<string>> UnusedAsync(
        StoredBook storage, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        if (!storage.Ledgers.ListsLocally
            || (await storage.Coordinator.ListAsync(BookKeys.Offloaded, cancellationToken).ConfigureAwait(false)).Count > 0)
            return [];
        var (unused, bytes) = (names.Select(name => (Name: name, Bytes: AsStored(name))).ToList(), 0L);
        await foreach (var id in storage.Ledgers.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await storage.Ledgers.TryOpenAsync(id, cancellationToken).ConfigureAwait(false) is not { } ledger)
                return []; // somebody has deleted it since it was listed, so the book is in use
            if (ledger.LastAddConfirmed == EntryId.None)
                continue;
            await foreach (var entry in ledger.ReadAsync(new EntryId(0), ledger.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
            {
                unused.RemoveAll(name => entry.Data.Span.IndexOf(name.Bytes) >= 0);
                if (unused.Count == 0 || (bytes += entry.Data.Length) > MaxBytes)
                    return [];
            }
        }
        return unused.ConvertAll(name => name.Name);
    }

    private static byte[] AsStored(string name)
    {
        using var encoder = new RecordEncoder();
        encoder.WriteText(name);
        return encoder.WrittenSpan.ToArray();
    }
}
