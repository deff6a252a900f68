using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Keeps what the subscribers of a name have done.</summary>
internal interface ISubscriptionRecords
{
    /// <summary>Reads the record of a subscription, and before that changes it, if it was not changed since it was read.</summary>
    /// <param name="name">The subscription.</param>
    /// <param name="change">Null only to read.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The record as it is then; null when there is none. It shows whether it was changed.</returns>
    ValueTask<CoordinationRecord?> RecordAsync(string name, RecordChange? change, CancellationToken cancellationToken);
}

/// <summary>A change of a record.</summary>
/// <param name="Value">What it shall hold.</param>
/// <param name="Version">The version that was read; null when there was none.</param>
internal sealed record RecordChange(ReadOnlyMemory<byte> Value, long? Version)
{
    /// <summary>The partitions whose progress the writer reports; null for all. It is not sent to other processes, because all clients of
    /// silos write a subscription through the same one.</summary>
    public IEnumerable<int>? Partitions { get; init; }
}

/// <summary>The records in the coordination store of the book.</summary>
internal sealed class SubscriptionRecords(
    Opening<StoredBook> storage, BookClosing closing, SubscriptionSizeWarning warning, SubscriptionHistory history) : ISubscriptionRecords
{
    public ValueTask<CoordinationRecord?> RecordAsync(string name, RecordChange? change, CancellationToken cancellationToken) =>
        closing.EndsAsync(
        async (asked, token) =>
        {
            var opened = await storage.OpenedAsync(token).ConfigureAwait(false);
            if (change is not null)
                warning.Observe(asked, change.Value.Length);
            return await ExchangeAsync(opened, asked, change, token).ConfigureAwait(false);
        },
        name, cancellationToken);

    private async ValueTask<CoordinationRecord?> ExchangeAsync(StoredBook book, string name, RecordChange? change,
        CancellationToken cancellationToken)
    {
        try
        {
            if (change is not null)
            {
                var written = await book.WriteSubscriptionAsync(name, change.Value, change.Version, cancellationToken)
                    .ConfigureAwait(false);
                await history.NoteAsync(book.Progress, name, written, change, cancellationToken).ConfigureAwait(false);
                return written;
            }
        }
        catch (DaybookException e) when (e is InDoubtException || e.Code == ErrorCode.VersionMismatch)
        {
            // What it holds now shows what became of the change.
        }
        return await book.ReadSubscriptionAsync(name, cancellationToken).ConfigureAwait(false);
    }
}
