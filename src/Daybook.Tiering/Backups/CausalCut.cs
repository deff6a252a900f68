using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Tiering.Backups;

/// <summary>
/// Finds the places where journals that are being written are cut, so that together they are a state which the book had:
/// all commands up to a moment, and no later one.
/// </summary>
/// <remarks>
/// The clocks of several machines differ, so the moment is only where it begins: transactions must stay whole. They take four steps:
/// participants prepare, the coordinator decides, participants resolve, the coordinator ends. A record of one step follows only once all
/// those of the step before are durable. So where a cut has a record, it must have those of the step before, in whichever journal they are.
/// </remarks>
internal static class CausalCut
{
    /// <summary>The transaction that a record belongs to, and the step; null for a record that needs none in another journal.</summary>
    public static (TransactionId Transaction, int Step)? StepOf(RecordCursor record) => record.Kind switch
    {
        RecordKind.Prepared => (new RecordDecoder(record.Body).ReadTransaction(), 1),
        RecordKind.Decision => (new RecordDecoder(record.Body).ReadTransaction(), 2),
        RecordKind.Resolved when ResolvedRecord.Read(record.Body) is { Committed: true } resolved => (resolved.Transaction, 3),
        RecordKind.End => (new RecordDecoder(record.Body).ReadTransaction(), 4),
        _ => null,
    };

    /// <summary>When the command of a record was decided; null for records of the engine.</summary>
    public static DateTimeOffset? TimeOf(RecordCursor record)
    {
        var decoder = new RecordDecoder(record.Body);
        if (record.Kind is RecordKind.Prepared or RecordKind.Decision)
            decoder.ReadTransaction();
        if (record.Kind == RecordKind.Decision)
            Participants.Read(ref decoder);
        return record.Kind <= RecordKind.Decision ? RecordedCommand.Read(ref decoder).Time : null;
    }

    /// <summary>The place after the last command of before a moment.</summary>
    /// <param name="near">The records of a journal around it.</param>
    /// <param name="least">The place that is not gone below.</param>
    /// <param name="most">The place that is not gone beyond.</param>
    /// <param name="moment">The moment.</param>
    public static JournalOffset PlaceAt(IEnumerable<NearRecord> near, JournalOffset least, JournalOffset most, DateTimeOffset moment)
    {
        foreach (var record in near.TakeWhile(record => record.Offset < most && !(record.Time > moment)))
            least = record.Time is not null && record.Offset >= least ? record.Offset.Plus(1) : least;
        return least;
    }

    /// <summary>Moves places on until nothing before them needs a record after them.</summary>
    /// <param name="cut">A place in each journal.</param>
    /// <param name="near">The records of each journal around its place: from where it ended before any place was found,
    /// to where it ended after all were.</param>
    public static void Close(JournalOffset[] cut, IReadOnlyList<NearRecord>[] near)
    {
        var steps = near.SelectMany((records, partition) =>
            records.Where(record => record.Step is not null).Select(record => (partition, record)))
            .ToLookup(found => found.record.Step!.Value, found => (found.partition, Next: found.record.Offset.Plus(1)));
        var seen = new int[near.Length];
        while (Enumerable.Range(0, near.Length).FirstOrDefault(HasMore, -1) is var partition and >= 0)
        {
            if (near[partition][seen[partition]++].Step is not var (transaction, step))
                continue;
            foreach (var (other, next) in steps[(transaction, step - 1)])
                cut[other] = next > cut[other] ? next : cut[other];
        }

        bool HasMore(int partition) => seen[partition] < near[partition].Count && near[partition][seen[partition]].Offset < cut[partition];
    }
}

/// <summary>What a cut needs to know of a record.</summary>
internal readonly record struct NearRecord(JournalOffset Offset, DateTimeOffset? Time, (TransactionId Transaction, int Step)? Step)
{
    /// <summary>The records of a part of a journal.</summary>
    public static async ValueTask<IReadOnlyList<NearRecord>> ReadAsync(JournalReader journal, JournalOffset from, JournalOffset end,
        CancellationToken cancellationToken)
    {
        var near = new List<NearRecord>();
        await foreach (var entry in journal.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
            Add(near, entry);
        return near;
    }

    private static void Add(List<NearRecord> near, JournalEntry entry)
    {
        var offset = entry.Frame.First;
        for (var record = entry.Records; record.MoveNext(); offset = offset.Plus(1))
            near.Add(new NearRecord(offset, CausalCut.TimeOf(record), CausalCut.StepOf(record)));
    }
}
