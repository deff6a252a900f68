namespace Daybook.Core.Log;

/// <summary>What a <see cref="CommitQueue"/> needs of a record without a number. It is flat, because nodes send it as JSON.</summary>
internal readonly record struct UnnumberedStep(long Offset, long Ticks, TransactionStep Step, int Coordinator, long Epoch, long Number)
{
    internal TransactionId Transaction => new(new PartitionId(Coordinator), new Epoch(Epoch), Number);

    /// <summary>Adds those of an entry to a list.</summary>
    public static void Read(JournalEntry entry, List<UnnumberedStep> steps)
    {
        if (entry.LastNumber.IsStored)
            return;
        var offset = entry.Frame.First.Value;
        for (var cursor = entry.Records; cursor.MoveNext(); offset++)
        {
            if (cursor.Read() is { IsOrdered: true, Transaction: var id } record)
                steps.Add(new(offset, record.Time?.UtcTicks ?? 0, record.Step, id.Coordinator.Value, id.CoordinatorEpoch.Value, id.Number));
        }
    }
}
