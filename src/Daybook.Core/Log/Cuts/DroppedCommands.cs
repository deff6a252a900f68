namespace Daybook.Core.Log;

/// <summary>
/// When the commands were written that a backup has and a book restored from it lacks. Consumers may have sent them, and must go back to
/// before them.
/// </summary>
/// <param name="taken">When the backup was made.</param>
internal sealed class DroppedCommands(DateTimeOffset taken)
{
    private DateTimeOffset? _kept;

    /// <summary>Stamps that may be the original times of an import before 0.3.0. They are far from the time of the cut, have no mark, and
    /// their owner wrote nothing before the cut. No consumer runs during an import.</summary>
    private (DateTimeOffset Oldest, DateTimeOffset Newest)? _doubtful;

    /// <summary>When the backup was made.</summary>
    public DateTimeOffset Taken => taken;

    /// <summary>The earliest time for reactions, whose commands are marked; null if they have lost none.</summary>
    public DateTimeOffset? Since { get; private set; }

    /// <param name="journals">The journals of the backup; null for partitions that have none.</param>
    /// <param name="cut">Where they end in the restored book.</param>
    /// <param name="ends">Where they end in the backup.</param>
    /// <param name="taken">When the backup was made.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask<DroppedCommands> FindAsync(IReadOnlyList<JournalReader?> journals, IReadOnlyList<long> cut,
        IReadOnlyList<long> ends, DateTimeOffset taken, CancellationToken cancellationToken)
    {
        var dropped = new DroppedCommands(taken);
        for (var i = 0; i < journals.Count; i++)
        {
            if (journals[i] is { } journal && cut[i] < ends[i])
                await dropped.AddAsync(journal, new(cut[i]), new(ends[i]), KeptAsync, cancellationToken).ConfigureAwait(false);
        }
        return dropped;

        async ValueTask<DateTimeOffset> KeptAsync() =>
            dropped._kept ??= await NewestAsync(journals, cut, taken, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The earliest time for a subscription. Its commands have no mark, but it has recorded progress only since 0.3.0: so stamps
    /// from then on are not those of an earlier import.</summary>
    /// <param name="recordedSince">The earliest time in its history.</param>
    public DateTimeOffset? SinceFor(DateTimeOffset recordedSince) =>
        _doubtful is var (oldest, newest) && recordedSince - newest <= JournalClock.Tolerance ? Earlier(Since, oldest) : Since;

    private async ValueTask AddAsync(JournalReader journal, JournalOffset cut, JournalOffset end, Func<ValueTask<DateTimeOffset>> findKept,
        CancellationToken cancellationToken)
    {
        var (clock, owner) = (new JournalClock(taken), (Epoch?)null);
        await foreach (var record in CutRecord.ReadAsync(journal, new(Math.Max(0, cut.Value - 1)), end, cancellationToken)
            .ConfigureAwait(false))
        {
            if (record.Offset < cut)
                owner = record.Epoch;
            if (record.Offset < cut || record.Time is not { UtcTicks: > 0 } stamp) // re-partitioning writes records without a time
                continue;
            var (isAhead, isCertain) = (clock.IsAhead(stamp), record.IsMarked || record.Epoch == owner);
            if (isAhead || !(isCertain || stamp >= Since))
                AddUnsure(stamp, await findKept().ConfigureAwait(false), isAhead, isCertain);
            else
                Since = Earlier(Since, stamp);
        }
    }

    /// <summary>A command that is dated ahead may have been written right after the newest that is kept.</summary>
    private void AddUnsure(DateTimeOffset stamp, DateTimeOffset kept, bool isAhead, bool isCertain)
    {
        var earliest = isAhead ? kept : stamp;
        if (isCertain || (!isAhead && kept - stamp <= JournalClock.Tolerance))
            Since = Earlier(Since, earliest);
        else
            _doubtful = (Earlier(_doubtful?.Oldest, earliest), _doubtful?.Newest is { } newest && newest > stamp ? newest : stamp);
    }

    private static async ValueTask<DateTimeOffset> NewestAsync(
        IReadOnlyList<JournalReader?> journals, IReadOnlyList<long> cut, DateTimeOffset taken, CancellationToken cancellationToken)
    {
        var clock = new JournalClock(taken);
        foreach (var (i, journal) in journals.Index().Where(each => each.Item is not null))
        {
            await foreach (var record in CutRecord.ReadAsync(journal!, default, new(cut[i]), cancellationToken).ConfigureAwait(false))
                clock.Add(record.Time ?? default);
        }
        return clock.Latest;
    }

    private static DateTimeOffset Earlier(DateTimeOffset? one, DateTimeOffset other) => one < other ? one.Value : other;
}
