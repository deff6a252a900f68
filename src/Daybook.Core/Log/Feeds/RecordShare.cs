namespace Daybook.Core.Log;

/// <summary>What a record contributes to a transaction across partitions, or a record whose command has lost some of its events.</summary>
/// <param name="Offset">The record.</param>
/// <param name="Coordinator">The partition in the transaction's id; null if the record has its whole command.</param>
/// <param name="Epoch">The epoch in that id.</param>
/// <param name="Number">The number in that id.</param>
internal sealed record RecordShare(long Offset, int? Coordinator, long Epoch, long Number)
{
    /// <summary>How many events it stores, without copies.</summary>
    public int Events { get; init; }

    /// <summary>How many copies of tagged events and claims it stores.</summary>
    public int Copies { get; init; }

    /// <summary>Whether it stored further events, which have expired.</summary>
    public bool LacksEvents { get; init; }

    public bool IsPrepared { get; init; }

    /// <summary>For a decision, how many other partitions have prepared it; otherwise null.</summary>
    public int? Participants { get; init; }

    /// <summary>For a decision, the text of its <see cref="OrderKey"/>; otherwise null.</summary>
    public string? Order { get; init; }

    internal TransactionId Transaction => new(new PartitionId(Coordinator ?? 0), new Epoch(Epoch), Number);

    /// <summary>Reads a number of records, or as many as are confirmed.</summary>
    /// <returns>Their shares, and the offset to continue at.</returns>
    public static async ValueTask<(List<RecordShare> Shares, JournalOffset Next)> ReadAsync(
        StoredJournal journal, JournalOffset from, int records, List<UnnumberedStep> unnumbered, CancellationToken cancellationToken)
    {
        var (shares, cursor) = (new List<RecordShare>(), new JournalCursor(journal.Reader, from));
        await using var closing = cursor.ConfigureAwait(false);
        while (await cursor.ReadAsync(from.Plus(records), cancellationToken).ConfigureAwait(false) is { } entry)
        {
            Read(journal.Partition, entry, shares);
            UnnumberedStep.Read(entry, unnumbered);
        }
        return (shares, cursor.Next);
    }

    /// <summary>Adds the shares of an entry to a list.</summary>
    public static void Read(PartitionId partition, JournalEntry entry, List<RecordShare> shares)
    {
        var offset = entry.Frame.First;
        for (var cursor = entry.Records; cursor.MoveNext(); offset = offset.Plus(1))
        {
            var record = cursor.Read();
            var id = record.Transaction;
            if (record.Step is TransactionStep.Prepared or TransactionStep.Decided or TransactionStep.Committed)
                shares.Add(new RecordShare(offset.Value, id.Coordinator.Value, id.CoordinatorEpoch.Value, id.Number)
                    .Counting(partition, record, entry.Data[cursor.BodyStart..], entry.NumberAt(offset)));
            else if (HasExpired(record.Groups))
                shares.Add(new RecordShare(offset.Value, null, 0, 0) { LacksEvents = true });
        }
    }

    private static bool HasExpired(EventGroups groups)
    {
        while (groups.Left > 0)
        {
            if (groups.Next().HasExpired)
                return true;
        }
        return false;
    }

    private RecordShare Counting(PartitionId partition, in JournalRecord record, ReadOnlyMemory<byte> body, SequenceNumber number)
    {
        if (record.Step == TransactionStep.Committed)
            return this;
        var events = RecordReader.Slices(body, record, [], default).Where(slice => !slice.HasExpired)
            .SelectMany(slice => slice.Events(partition)).ToList();
        var key = new OrderKey(number.IsStored ? number : SequenceNumber.OfTime(record.Command.Stamp), new(partition, new(Offset)));
        return this with
        {
            Events = events.Count(e => !e.IsCopy),
            Copies = events.Count(e => e.IsCopy),
            LacksEvents = HasExpired(record.Groups),
            IsPrepared = record.Step == TransactionStep.Prepared,
            Participants = record.Step == TransactionStep.Decided ? record.Participants.Count : null,
            Order = record.Step == TransactionStep.Decided ? key.ToString() : null,
        };
    }
}
