using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Summarizes records by reading them: those of earlier releases and owners, and those whose summaries were lost.</summary>
internal sealed class SummaryBackfill(Journal journal, SummaryStore store, SummaryLimits limits, BackgroundPace pace)
{
    private const int BytesBetweenRests = 1 << 20;

    /// <summary>Summarizes the beginning of a gap and stores the result, so that an interruption loses one step at most.</summary>
    /// <returns>False if nothing was stored.</returns>
    public async ValueTask<bool> StepAsync(JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        var ranges = new List<RangeSummary>();
        var builder = new SummaryBuilder(limits.RangeBytes, ranges.Add);
        pace.Begin();
        try
        {
            await ReadAsync(builder, from, end, cancellationToken).ConfigureAwait(false);
            builder.EndRange();
        }
        catch (DaybookException) when (ranges.Count > 0)
        {
            // The finished ranges are right. The next step meets the failure without reading them again.
        }
        catch (DaybookException) when (from < journal.Manifest.Start)
        {
            return true; // truncated meanwhile
        }
        var isStored = ranges.Count > 0 && await store.AddAsync(ranges, isHurried: false, cancellationToken).ConfigureAwait(false);
        await pace.RestAsync(cancellationToken).ConfigureAwait(false);
        return isStored;
    }

    private async ValueTask ReadAsync(SummaryBuilder builder, JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        var (bytes, rested) = (0L, 0L);
        await foreach (var entry in journal.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
        {
            builder.Add(entry);
            if ((bytes += entry.Data.Length) >= limits.StepBytes)
                return;
            if (bytes - rested < BytesBetweenRests)
                continue;
            await pace.RestAsync(cancellationToken).ConfigureAwait(false);
            rested = bytes;
        }
    }
}
