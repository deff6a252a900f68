using System.Text.Json.Serialization;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The part of a manifest that remembers the commands which have left the <see cref="CommandWindow"/> (invariant J5). Each command between
/// <see cref="Start"/> and <see cref="End"/> is in a run, unless it is past the retention and no reaction or timer sent it.
/// </summary>
/// <param name="Key">The random key of its hashes.</param>
/// <param name="Start">The first offset that was indexed. Records that an earlier release left before it are indexed backwards.</param>
/// <param name="End">The offset after the last record that was indexed.</param>
/// <param name="Runs">The runs, by their first offsets.</param>
internal sealed record CommandIndex(long Key, JournalOffset Start, JournalOffset End, IReadOnlyList<CommandRun> Runs)
{
    /// <summary>How many commands may wait for the index beyond those of the window, before new ones are rejected.</summary>
    public const int MaxLag = 1_000_000;

    /// <summary>The most commands that any owner keeps in memory: the largest window, and the lag.</summary>
    public const int MostInMemory = 10_000_000 + MaxLag;

    /// <summary>Stands for the cause of a lookup that must search all runs.</summary>
    public const long AnyAge = 1;

    /// <summary>The journal entry that ends at <see cref="End"/>, if it is known. It places that end in a replayed window.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IndexedEntry? Last { get; init; }

    /// <summary>Whether a takeover must go further back: commands that were remembered may be before <see cref="Start"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAdopting { get; init; }

    /// <summary>The milliseconds of monotonic time that owners have counted up to its last change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Uptime { get; init; }

    /// <summary>The time of the newest command in a run; 0 if there is none.</summary>
    internal long Newest => Runs.Count == 0 ? 0 : Runs[^1].Newest;

    internal IEnumerable<LedgerId> Ledgers => Runs.Select(run => run.Layout.Ledger);

    internal bool IsValid => Runs is not null && Runs.All(run => run is { Layout: { Buckets: > 0, Entries: > 0, Filter: >= 0 } });

    public CommandIndex Replace(IEnumerable<CommandRun> removed, params CommandRun?[] added) => this with
    {
        Runs = [.. Runs.Except(removed).Concat(added.OfType<CommandRun>()).Where(run => run.From < run.End).OrderBy(run => run.From)],
    };

    /// <summary>The index without the records from an offset on.</summary>
    public CommandIndex Before(JournalOffset end) => end >= End ? this : this with
    {
        Start = end < Start ? end : Start, End = end, Last = null,
        Runs = [.. Runs.Where(run => run.From < end).Select(run => run.End > end ? run with { End = end } : run)],
    };

    /// <summary>The first run that needs records before an offset.</summary>
    public CommandRun? FirstNeeding(JournalOffset before) => Runs.FirstOrDefault(run => !run.HasOutcomes && run.From < before);
}

/// <summary>An entry of the journal.</summary>
/// <param name="Ledger">Its ledger, as a <see cref="Location"/> names it.</param>
/// <param name="Entry">Its number there.</param>
internal sealed record IndexedEntry(LedgerId Ledger, uint Entry);
