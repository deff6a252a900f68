using System.Runtime.CompilerServices;

namespace Daybook.Core.Log;

/// <summary>The records of a journal entry, or the kept outcomes in a block of the command index.</summary>
internal sealed class StoredRecords
{
    private readonly List<(RecordKind Kind, ReadOnlyMemory<byte> Body)> _records = [];

    public delegate void Visitor(in JournalRecord record);

    public static StoredRecords Of(JournalEntry entry)
    {
        var all = new StoredRecords();
        for (var cursor = entry.Records; cursor.MoveNext();)
            all._records.Add((cursor.Kind, entry.Data.Slice(cursor.BodyStart, cursor.Body.Length)));
        return all;
    }

    public static StoredRecords Of(RunBlock block, Func<JournalOffset, bool> isWanted)
    {
        var all = new StoredRecords();
        while (block.TryRead(out var item))
        {
            if (!item.Value.IsEmpty && isWanted(item.Offset))
                all._records.Add((KeptOutcome.KindOf(item.Value.Span), item.Value[^KeptOutcome.BodyOf(item.Value.Span).Length..]));
        }
        return all;
    }

    /// <summary>Reads the outcomes that the command index keeps in place of truncated records.</summary>
    public static async IAsyncEnumerable<StoredRecords> KeptOutcomesAsync(
        JournalReader journal, JournalManifest manifest, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var run in manifest.Commands?.Runs.Where(run => run.HasOutcomes) ?? [])
        {
            await foreach (var block in RunReader.Reporting(journal, run.Layout).ReadAllAsync(cancellationToken).ConfigureAwait(false))
                yield return Of(block, offset => run.Includes(offset) && offset < manifest.Start);
        }
    }

    public StoredRecords Visit(Visitor visitor)
    {
        foreach (var (kind, body) in _records)
            visitor(new JournalRecord(kind, body.Span));
        return this;
    }
}
