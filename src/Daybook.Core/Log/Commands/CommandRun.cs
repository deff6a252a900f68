using System.Text.Json.Serialization;

namespace Daybook.Core.Log;

/// <summary>A run with the command ids of a range of the journal, as the manifest lists it. Times are in Unix milliseconds.</summary>
/// <param name="From">The first offset that it stands for. Items outside of the range are ignored, so a run is cut without a write.</param>
/// <param name="End">The offset after the last.</param>
/// <param name="Oldest">The time of its oldest command.</param>
/// <param name="Newest">The time of its newest command, or later.</param>
/// <param name="Ids">Which ids it may have.</param>
internal sealed record CommandRun(JournalOffset From, JournalOffset End, long Oldest, long Newest, IdRange Ids)
{
    /// <summary>By how much the clocks that stamp an event and the command that it causes may differ.</summary>
    internal const long ClockMargin = 24 * 60 * 60 * 1000;

    public RunLayout Layout { get; init; } = null!;

    /// <summary>Whether its items hold the outcomes, so that they outlive their records. Otherwise it is only a cache.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOutcomes { get; init; }

    /// <summary>Whether it is past the retention, and has only the commands of reactions and timers left.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsExpired { get; init; }

    /// <summary>The <see cref="CommandIndex.Uptime"/> by which all its commands had been recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Uptime { get; init; }

    public bool Includes(JournalOffset offset) => offset >= From && offset < End;

    /// <summary>Whether it must be searched for a command. No attempt of a command is older than its cause.</summary>
    /// <param name="id">The id.</param>
    /// <param name="causedAt">See <see cref="CommandOptions.CausedAt"/>.</param>
    public bool MayContain(CommandKey id, long causedAt) =>
        (!IsExpired || (causedAt != 0 && causedAt <= (Newest + ClockMargin) / 1000)) && Ids.MayContain(id);

    /// <summary>Describes the result of a merge of runs of one kind.</summary>
    public static CommandRun Of(IReadOnlyList<CommandRun> merged) => merged.Aggregate((all, run) => all with
    {
        From = run.From < all.From ? run.From : all.From,
        End = run.End > all.End ? run.End : all.End,
        Oldest = Math.Min(all.Oldest, run.Oldest),
        Newest = Math.Max(all.Newest, run.Newest),
        Uptime = Math.Max(all.Uptime, run.Uptime),
        Ids = all.Ids.With(run.Ids),
    });
}
