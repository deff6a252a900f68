namespace Daybook.Core.Log;

/// <summary>A time by which all deleted events of a journal had been written. It stands in for their times where an earlier release has
/// not kept them.</summary>
/// <param name="journal">The journal.</param>
/// <param name="opened">When this process began to read it.</param>
internal sealed class DeletionTime(JournalReader journal, DateTimeOffset opened)
{
    private volatile Found? _found;

    /// <summary>Records after the last truncation or re-partitioning are later than all that it deleted. The first record that is left is
    /// not enough: a re-partitioning merges journals that were cut at different times.</summary>
    /// <returns>UTC ticks.</returns>
    public async ValueTask<long> FindAsync(CancellationToken cancellationToken)
    {
        var (start, states) = (journal.Manifest.Start, journal.Manifest.States);
        if (_found is { } known && (known.Start, known.States) == (start, states))
            return known.Time;
        var first = await FirstAfterAsync(start, cancellationToken).ConfigureAwait(false);
        var after = states > start ? await FirstAfterAsync(states, cancellationToken).ConfigureAwait(false) : first;
        var time = Math.Min(after ?? long.MaxValue, Math.Max(opened.UtcTicks, first ?? 0));
        _found = new(start, states, time);
        return time;
    }

    private async ValueTask<long?> FirstAfterAsync(JournalOffset offset, CancellationToken cancellationToken) =>
        await journal.ReadAsync(offset, new JournalOffset(long.MaxValue), cancellationToken)
            .Select(entry => entry.FirstTime()?.UtcTicks).FirstOrDefaultAsync(time => time > 0, cancellationToken).ConfigureAwait(false);

    private sealed record Found(JournalOffset Start, JournalOffset States, long Time);
}
