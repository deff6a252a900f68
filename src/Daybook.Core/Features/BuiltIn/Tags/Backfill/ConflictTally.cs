namespace Daybook.Core.Features;

/// <summary>Counts the conflicts that a backfill finds, and keeps the first of them.</summary>
/// <param name="most">How many are kept. Those of one aggregate are kept together, so there can be a few more.</param>
internal sealed class ConflictTally(int most)
{
    private readonly List<UniqueConflict> _kept = [];

    public IReadOnlyList<UniqueConflict> Kept => _kept;

    public long Count { get; private set; }

    /// <summary>Replaces the conflicts that the health check shows.</summary>
    public static void Report(CheckedBook book, long count, UniqueConflict? first)
    {
        var problem = count == 0 ? null
            : $"have {count} conflicts. Resolve them, then call Admin.BackfillUniqueValuesAsync in this process or restart it. " +
                $"The first: {first?.Message}";
        book.Findings.Report("unique values", () => problem);
    }

    public void Add(UniqueConflict conflict)
    {
        Count++;
        if (_kept.Count < most || _kept[^1].Aggregate == conflict.Aggregate)
            _kept.Add(conflict);
    }

    /// <summary>Adds conflicts of which only the number is known.</summary>
    public void AddUnlisted(long count) => Count += count;

    /// <summary>Puts the conflicts into the record of a backfill.</summary>
    /// <param name="progress">The record.</param>
    /// <param name="characters">How long the listed names may be in all.</param>
    public CategoryBackfill WriteTo(CategoryBackfill progress, int characters)
    {
        var listed = _kept.GroupBy(conflict => conflict.Aggregate.Value)
            .TakeWhile((same, index) => (characters -= same.Key.Length) >= 0 || index == 0).ToList();
        return progress with { Conflicting = [.. listed.Select(same => same.Key)], Unlisted = Count - listed.Sum(same => same.Count()) };
    }
}
