using System.Runtime.CompilerServices;

namespace Daybook.Core.Log;

/// <summary>What a cut needs to know about a record. One that ends several transactions appears once for each.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Time">Its command's <see cref="RecordedCommand.Stamp"/>; null if it has none.</param>
/// <param name="Step">Its role in a transaction.</param>
internal readonly record struct CutRecord(JournalOffset Offset, DateTimeOffset? Time, (TransactionId Id, TransactionStep Kind) Step)
{
    /// <summary>The owner that wrote it.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>Whether it has a mark that no record of an import before 0.3.0 has.</summary>
    public bool IsMarked { get; init; }

    /// <summary>The step whose records, in whichever journals, were all durable before this one was written; null for none.
    /// A cut that includes this record must include them.</summary>
    public (TransactionId Id, TransactionStep Kind)? Needs => Step.Kind switch
    {
        TransactionStep.Decided => (Step.Id, TransactionStep.Prepared),
        TransactionStep.Committed => (Step.Id, TransactionStep.Decided),
        TransactionStep.Ended => (Step.Id, TransactionStep.Committed),
        _ => null,
    };

    /// <summary>The records that a journal still has from one offset to before another.</summary>
    public static async IAsyncEnumerable<CutRecord> ReadAsync(JournalReader journal, JournalOffset from, JournalOffset end,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        from = from < journal.Manifest.Start ? journal.Manifest.Start : from;
        await foreach (var entry in journal.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
        {
            foreach (var record in In(entry).Where(record => record.Offset >= from && record.Offset < end))
                yield return record;
        }
    }

    public static List<CutRecord> In(JournalEntry entry)
    {
        var (records, offset) = (new List<CutRecord>(), entry.Frame.First);
        for (var cursor = entry.Records; cursor.MoveNext(); offset = offset.Plus(1))
        {
            var record = cursor.Read();
            if (record.Step != TransactionStep.Ended)
            {
                records.Add(new CutRecord(offset, record.Time, (record.Transaction, record.Step))
                {
                    Epoch = entry.Frame.Epoch,
                    IsMarked = record.Time is not null
                        && (record.Command.CausedAt > CommandIndex.AnyAge || record.Command.ImportedAt is not null),
                });
            }
            foreach (var ended in record.Ended)
                records.Add(new CutRecord(offset, null, (ended, TransactionStep.Ended)) { Epoch = entry.Frame.Epoch });
        }
        return records;
    }
}
