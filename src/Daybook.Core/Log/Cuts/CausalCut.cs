namespace Daybook.Core.Log;

/// <summary>
/// Finds where to cut journals that are being written, so that together they are a state that the book had: all commands up to a moment,
/// and no later one. Clocks differ between machines, so the moment is only the starting point: transactions must stay whole
/// (<see cref="CutRecord.Needs"/>).
/// </summary>
internal static class CausalCut
{
    /// <summary>The offset after the last command that was decided by a moment.</summary>
    /// <param name="near">A journal's records around the moment.</param>
    /// <param name="least">The lowest offset to return.</param>
    /// <param name="most">The highest.</param>
    /// <param name="moment">The moment.</param>
    public static JournalOffset OffsetAt(IEnumerable<CutRecord> near, JournalOffset least, JournalOffset most, DateTimeOffset moment)
    {
        foreach (var record in near.TakeWhile(record => record.Offset < most && !(record.Time > moment)))
            least = record.Time is not null && record.Offset >= least ? record.Offset.Plus(1) : least;
        return least;
    }

    /// <summary>Moves the offsets forward until no record before them needs one after them.</summary>
    /// <param name="cut">An offset in each journal.</param>
    /// <param name="near">Each journal's records around its offset: from its end before any offset was chosen, to its end after all
    /// were.</param>
    public static void Close(JournalOffset[] cut, IReadOnlyList<CutRecord>[] near)
    {
        var steps = near.SelectMany((records, partition) => records.Select(record => (partition, record)))
            .Where(found => found.record.Step.Kind != TransactionStep.None)
            .ToLookup(found => found.record.Step, found => (found.partition, Next: found.record.Offset.Plus(1)));
        var seen = new int[near.Length];
        while (Enumerable.Range(0, near.Length).FirstOrDefault(HasMore, -1) is var partition and >= 0)
        {
            if (near[partition][seen[partition]++].Needs is not { } needed)
                continue;
            foreach (var (other, next) in steps[needed])
                cut[other] = next > cut[other] ? next : cut[other];
        }

        bool HasMore(int partition) => seen[partition] < near[partition].Count && near[partition][seen[partition]].Offset < cut[partition];
    }
}
