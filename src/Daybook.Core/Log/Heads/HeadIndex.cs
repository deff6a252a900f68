namespace Daybook.Core.Log;

/// <summary>The part of a manifest that has the heads of the streams, as of <see cref="End"/> (invariant J6).</summary>
/// <param name="Key">The random key of its hashes.</param>
/// <param name="Runs">The runs, oldest first. A later one overrides an earlier one.</param>
internal sealed record HeadIndex(long Key, IReadOnlyList<HeadRun> Runs)
{
    /// <summary>The runs have the effect of all records before this offset.</summary>
    internal JournalOffset End => Runs.Max(run => run.End);

    internal bool IsValid => Runs is [_, ..] && Runs.All(run => run is { Layout.Entries: > 0, Height: > 0 });

    /// <summary>Whether another version of the index has all that this one has.</summary>
    public bool IsContinuedBy(HeadIndex? later) => later?.Key == Key && later.End >= End && later.Runs[^1].Last >= Runs[^1].Last;

    /// <summary>Adds a run in the place of those that it was merged from, if any.</summary>
    public HeadIndex With(HeadRun added) => this with
    {
        Runs = [.. Runs.Where(run => run.Last < added.First), added, .. Runs.Where(run => run.First > added.Last)],
    };

    /// <summary>The runs that show no record from an offset on; null if there are none.</summary>
    public HeadIndex? Before(JournalOffset end)
    {
        var kept = Runs.TakeWhile(run => run.End <= end).ToList();
        return Take(kept.FindLastIndex(run => run.End.Value > 0) + 1);
    }

    /// <summary>The oldest runs; null for none.</summary>
    public HeadIndex? Take(int count) => count == 0 ? null : count == Runs.Count ? this : this with { Runs = [.. Runs.Take(count)] };
}

/// <summary>A run with the heads that have changed in some consecutive flushes, sorted by name.</summary>
/// <param name="First">The number of the first flush, from 1.</param>
/// <param name="Last">The number of the last.</param>
/// <param name="End">This run and the earlier ones show exactly the records before this offset. It is 0 for a part of a conversion, which
/// counts only with a later run.</param>
internal sealed record HeadRun(long First, long Last, JournalOffset End)
{
    public RunLayout Layout { get; init; } = null!;

    /// <summary>The entry with the top <see cref="KeyPage"/>.</summary>
    public int Root { get; init; }

    /// <summary>How many pages lead from there to an entry with items.</summary>
    public int Height { get; init; }
}
