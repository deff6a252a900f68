using System.Globalization;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Counts the commands that reactions and timers send in a row, each because of an event of the one before and without a pause. A process
/// that sends to itself without end is stopped by that.
/// </summary>
internal static class CommandChain
{
    /// <summary>The header of the count.</summary>
    public const string Header = CustomHeaders.Chain;

    /// <summary>The header of traced commands whose chain began with a timer, so that the next timer starts another trace.</summary>
    public const string Waited = "daybook.trace-waited";

    /// <summary>How many commands may follow each other.</summary>
    public const int Longest = 10_000;

    /// <summary>The header with the last timer of the chain: its due time and the step to it in ticks, and how often that step has
    /// repeated.</summary>
    private const string DueHeader = "daybook.chain-due";

    /// <summary>So many equal steps are no accident of the clock.</summary>
    private const int FixedRate = 3;

    /// <summary>The headers of a command that a reaction sends because of an event.</summary>
    public static IReadOnlyDictionary<string, string> After(EventMetadata metadata) =>
        Next(metadata, metadata.Headers?.GetValueOrDefault(DueHeader));

    /// <summary>
    /// The headers of a timer's command; null when the timer ends the chain. It does if it waits at all, or if it has a schedule that it is
    /// behind: its time is a second or more after that of the chain's last timer, or advances by equal steps.
    /// </summary>
    /// <param name="metadata">That of the event that set the timer.</param>
    /// <param name="at">When the timer is due.</param>
    public static IReadOnlyDictionary<string, string>? AfterTimer(EventMetadata metadata, DateTimeOffset at)
    {
        var wait = at - metadata.Time;
        if (wait >= TimeSpan.FromMilliseconds(1))
            return null;
        var (step, repeats) = (0L, 0L);
        if (metadata.Headers?.GetValueOrDefault(DueHeader)?.Split('/') is [var lastDue, var lastStep, var lastRepeats])
        {
            step = Math.Max(0, at.UtcTicks - NumberOf(lastDue));
            repeats = step > 0 && step == NumberOf(lastStep) && wait != TimeSpan.Zero ? NumberOf(lastRepeats) + 1 : 0;
        }
        return step >= TimeSpan.TicksPerSecond || repeats >= FixedRate ? null
            : Next(metadata, string.Create(CultureInfo.InvariantCulture, $"{at.UtcTicks}/{step}/{repeats}"));
    }

    /// <summary>Whether a chain is too long to go on.</summary>
    public static bool IsEndless(string header) => NumberOf(header) > Longest;

    private static Dictionary<string, string> Next(EventMetadata metadata, string? due)
    {
        var length = NumberOf(metadata.Headers?.GetValueOrDefault(Header)) + 1;
        var headers = new Dictionary<string, string>(StringComparer.Ordinal) { [Header] = length.ToString(CultureInfo.InvariantCulture) };
        if (due is not null)
            headers[DueHeader] = due;
        if (metadata.Headers?.GetValueOrDefault(Waited) is { } waited)
            headers[Waited] = waited;
        return headers;
    }

    private static long NumberOf(string? text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number : 0;
}
