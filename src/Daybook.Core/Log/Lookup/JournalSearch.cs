namespace Daybook.Core.Log;

/// <summary>
/// Answers a <see cref="CommandSearch"/> from durable records. It skips ranges by their summaries, and continues before the start of a
/// truncated journal with the outcomes that its command index has kept.
/// </summary>
/// <param name="partition">The partition.</param>
/// <param name="summaries">Its journal and summaries.</param>
/// <param name="head">The offset after its last durable record.</param>
internal sealed class JournalSearch(PartitionId partition, JournalSummaries summaries, JournalOffset head)
{
    private const int Attempts = 3;

    /// <summary>How many records on each side of its likely place are searched for one command: first few, then more.</summary>
    private static readonly int[] s_distances = [CommandSearch.LeastSpan / 2, 65_536];

    public async ValueTask<CommandPage> RunAsync(CommandSearch search, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var manifest = summaries.Journal.Manifest;
                return search.Kind == SearchKind.Command
                    ? await AroundAsync(search, manifest, cancellationToken).ConfigureAwait(false)
                    : await PageAsync(search, manifest, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (attempt < Attempts && e.Code is ErrorCode.Truncated or ErrorCode.NoSuchLedger)
            {
                // The journal was truncated meanwhile, or a run was merged.
                if (summaries.Refresh is { } refresh)
                    await refresh(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>No command before this offset is within the retention. While old records are being indexed, any may be.</summary>
    private static JournalOffset RetainedFrom(JournalManifest manifest) =>
        manifest.Commands is { } index && index.Start <= manifest.Start
            ? index.Runs.Where(run => !run.IsExpired).Select(run => run.From).Append(index.End).MinBy(offset => offset.Value)
            : default;

    private static bool HasLostRecords(JournalManifest manifest) => manifest.Start.Value > 0 || manifest.BeganWithoutEvents;

    private static JournalOffset Max(JournalOffset one, JournalOffset other) => one > other ? one : other;

    private static JournalOffset Min(JournalOffset one, JournalOffset other) => one < other ? one : other;

    private async ValueTask<CommandPage> PageAsync(CommandSearch search, JournalManifest manifest, CancellationToken cancellationToken)
    {
        var (page, end) = (new PageBuilder(partition, search), Min(search.Offset ?? head, head));
        var oldest = search.Kind == SearchKind.Rejections ? RetainedFrom(manifest) : default;
        var from = oldest;
        if (end > manifest.Start)
        {
            from = Max(Max(oldest, manifest.Start), new JournalOffset(Math.Max(0, end.Value - search.Span)));
            await ReadAsync(page, from, end, cancellationToken).ConfigureAwait(false);
        }
        else if (manifest.Commands?.Runs.Where(run => run.HasOutcomes && run.From < end && run.End > oldest).ToList() is [_, ..] runs)
        {
            from = Max(oldest, runs[^1].From);
            foreach (var run in runs.Where(run => run.End > from))
            {
                var blocks = RunReader.Reporting(summaries.Journal, run.Layout).ReadAllAsync(cancellationToken);
                await foreach (var block in blocks.ConfigureAwait(false))
                    page.Offer(block, run, from, end);
            }
        }
        return page.Build(from > oldest ? from : null) with { MayLackRecords = HasLostRecords(manifest) };
    }

    private async ValueTask<CommandPage> AroundAsync(CommandSearch search, JournalManifest manifest, CancellationToken cancellationToken)
    {
        if (search.Offset < manifest.Start)
            return new CommandPage([], null) { MayLackRecords = true };
        var middle = search.Offset ?? await GuessAsync(search.Time, manifest.Start, cancellationToken).ConfigureAwait(false);
        foreach (var distance in s_distances)
        {
            var from = new JournalOffset(Math.Max(manifest.Start.Value, middle.Value - distance));
            var end = Min(head, middle.Plus(distance));
            var page = new PageBuilder(partition, search);
            await ReadAsync(page, from, end, cancellationToken).ConfigureAwait(false);
            if (page.Build(null) is { Commands.Count: > 0 } found) // a re-partitioning turns a kept outcome into a record without events
                return found with { MayLackRecords = manifest.BeganWithoutEvents && found.Commands.All(each => each.Streams is []) };
            if (from == manifest.Start && end == head)
                return new CommandPage([], null) { MayLackRecords = HasLostRecords(manifest) };
        }
        return new CommandPage([], null) { MayLackRecords = true };
    }

    /// <summary>Where the stamps pass a time. They are not ordered, so this is only a good place to look.</summary>
    private async ValueTask<JournalOffset> GuessAsync(DateTimeOffset time, JournalOffset low, CancellationToken cancellationToken)
    {
        for (var high = head; high.Value - low.Value > s_distances[0];)
        {
            var middle = low.Plus((high.Value - low.Value) / 2);
            var stamp = await summaries.Journal.ReadAsync(middle, high, cancellationToken).Select(entry => entry.FirstTime())
                .FirstOrDefaultAsync(first => first?.UtcTicks > 0, cancellationToken).ConfigureAwait(false); // a placeholder has none
            (low, high) = stamp < time ? (middle, high) : (low, middle);
        }
        return low;
    }

    private async ValueTask ReadAsync(PageBuilder page, JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        var cursor = new JournalCursor(summaries.Journal, from);
        await using var disposing = cursor.ConfigureAwait(false);
        var skipper = new RangeSkipper(summaries, cursor);
        while (cursor.Next < end)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (page.Filter is { } filter && await skipper.TrySkipAsync(filter, head, cancellationToken).ConfigureAwait(false))
                continue;
            var entry = await cursor.ReadDurableAsync(end, cancellationToken).ConfigureAwait(false) ?? throw new DaybookException(
                ErrorCode.Corrupted, $"The journal of partition {partition} ends before offset {cursor.Next}, though {head} is durable.");
            page.Offer(entry, from, end);
        }
    }
}
