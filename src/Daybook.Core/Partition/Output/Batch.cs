using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>The records that go into one journal entry, and what the <see cref="Outbox"/> holds back for it.</summary>
/// <param name="number">Counts up from 1 within an ownership.</param>
/// <param name="entry">The entry being built.</param>
internal sealed class Batch(long number, EntryBuilder entry)
{
    /// <summary>Counts up from 1 within an ownership.</summary>
    public long Number { get; private set; } = number;

    public EntryBuilder Entry { get; } = entry;

    /// <summary>The size of the sealed entry, before the driver adds its sequence number.</summary>
    public int SealedBytes { get; set; }

    /// <summary>Replies that become true with this entry.</summary>
    public List<Reply> Replies { get; } = [];

    /// <summary>Requests that the records of this entry will answer.</summary>
    public List<RecordLookup> Lookups { get; } = [];

    /// <summary>Messages that depend on this entry.</summary>
    public List<TransactionMessage> Messages { get; } = [];

    /// <summary>Messages that wait for durability even where the store keeps one order.</summary>
    public List<TransactionMessage> DurableMessages { get; } = [];

    /// <summary>The requests that wait for this entry.</summary>
    public IEnumerable<Request> Requests => Replies.Select(reply => reply.Request).Concat(Lookups.Select(lookup => lookup.Request));

    /// <summary>True when there is anything to write.</summary>
    public bool HasRecords => Entry.Count > 0;

    /// <summary>True when a client or another partition waits for this entry. Nobody waits for the end of a transaction to be
    /// written.</summary>
    public bool IsAwaited => Replies.Count + Lookups.Count + Messages.Count > 0;

    /// <summary>Whether a record may matter to readers. Prepared and End records do not.</summary>
    public bool HasVisibleRecords { get; set; }

    /// <summary>Whether the sealed entry starts no commit of the store, but leaves with a later entry.</summary>
    public bool IsDeferred { get; set; }

    /// <summary>Forgets everything but the buffers.</summary>
    public void Clear()
    {
        Replies.Clear();
        Lookups.Clear();
        Messages.Clear();
        DurableMessages.Clear();
        (HasVisibleRecords, IsDeferred) = (false, false);
    }

    /// <summary>Begins another batch in the buffers of this one, which was cleared.</summary>
    public void Begin(long number, LedgerId ledger, uint entry, JournalOffset first)
    {
        Number = number;
        Entry.Begin(ledger, entry, first);
    }
}
