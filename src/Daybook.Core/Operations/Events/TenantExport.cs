using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>
/// Makes the lines of one tenant's export: its streams with their copies and claims, and the erasures of its data subjects. It reads only
/// the partitions and ranges that may have them, and only once. A line needs facts that come later in the journals, so the events wait in
/// a temporary file. Without a filter, it also has the <see cref="Remains"/> of deleted events.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="scope">The tenant.</param>
/// <param name="matches">Selects among the tenant's events.</param>
/// <param name="before">Timers and erasures are exported as they were before this time; null for now.</param>
/// <param name="deletions">The deleted aggregates.</param>
internal sealed class TenantExport(
    StoredBook book, TenantScope scope, Func<RecordedEvent, bool> matches, DateTimeOffset? before, ExportedDeletions deletions)
{
    private static readonly RangeFilter s_ends = RangeFilter.Of(null, [EngineEvents.Ended], null, RangeTraits.None)!;

    private readonly TimerStates _timers = new(before);
    private bool _hasEvents;
    private bool _hasRemains;
    private bool _isFiltered = before is not null;

    /// <param name="exported">What the first line says about the book.</param>
    /// <param name="only">The partition that has the whole tenant; null to read all.</param>
    /// <param name="warn">Receives what the lines lack.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the tenant has no events.</exception>
    public async IAsyncEnumerable<string> LinesAsync(
        ExportedBook exported, PartitionId? only, Action<string> warn, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var journals = await book.ReadJournalsAsync(cancellationToken)
            .Where(each => each.HasLedgers && (only is null || each.Partition == only))
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        var isTruncated = journals.Exists(journal => journal.MayLackRecords);
        using var census = new TransactionCensus(withCopies: true) { SeesAllDecisions = isTruncated };
        using var order = new ExportOrder();
        using var waiting = new WaitingLines();
        foreach (var journal in journals)
            await ReadAsync(journal, isTruncated, census, order, waiting, cancellationToken).ConfigureAwait(false);
        if (!_hasEvents)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book has no events in the scope of tenant '{scope.Tenant}'. Check the name, which is case-sensitive. Commands that " +
                "were sent outside a scope belong to no tenant, whatever their metadata says.");
        if (_hasRemains && _isFiltered)
            warn("Some of the tenant's events were truncated or have expired. An import rejects their streams, unless you export " +
                "without filters.");
        if (!_timers.IsReadable)
            warn("The book's serializer does not write JSON, so the tool cannot tell which timers have fired. An import rejects them.");
        var lines = waiting.Read().Where(each => !_isFiltered || each.Line.Type is not (Remains.GapType or Remains.SnapshotType));
        foreach (var (index, (line, inRecord, share)) in lines.Index())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var whole = census.WithTransaction(line.Order is null ? line : order.WithOrder(line, share), share, inRecord);
            whole = whole with
            {
                LacksEvents = whole.LacksEvents && _isFiltered, // otherwise the gaps say what is missing
                Timer = line.Type == EngineEvents.Scheduled ? _timers.StateOf(line.ToEvent()) : null,
            };
            yield return (index == 0 ? whole.Describing(exported) : whole).ToLine();
        }
    }

    private async Task ReadAsync(
        StoredJournal journal, bool isTruncated, TransactionCensus census, ExportOrder order, WaitingLines waiting,
        CancellationToken cancellationToken)
    {
        var remains = await journal.LacksEventsAsync(cancellationToken).ConfigureAwait(false)
            ? await TenantRemains.OpenAsync(book, journal, scope, cancellationToken).ConfigureAwait(false)
            : null;
        var feed = await LedgerFeed.OpenAsync(journal.Partition, book.Ledgers, book.Coordinator, Scheduler.ThreadPool, TimeProvider.System,
            cancellationToken).ConfigureAwait(false);
        var range = await feed.RangeAsync(cancellationToken).ConfigureAwait(false);
        var own = RangeFilter.Of(null, null, scope.Tenant, RangeTraits.Notices | (isTruncated ? RangeTraits.Branches : RangeTraits.None))!;
        var withEnds = own.Or(s_ends);
        var cursor = new FeedCursor(journal.Partition, feed.Reader, range.Start, new(feed.Reader) { Refresh = feed.RefreshAsync })
        {
            Shares = [], Entries = [], Expired = [],
        };
        await using var closing = cursor.ConfigureAwait(false);
        while (cursor.Next < range.End)
        {
            // One entry at a time, because the filter changes with the timers. Summaries do not know snapshots.
            var filter = remains is not null ? null : _timers.HasPending ? withEnds : own;
            if (await cursor.ReadAsync(range.End, 1, withCopies: true, filter, cancellationToken).ConfigureAwait(false) is { } batch)
            {
                var page = new SharePage(cursor.Shares, batch.Next.Value, IsLast: false, isTruncated);
                census.Add(page);
                order.Add(journal.Partition, page);
                await AddAsync(batch, cursor, remains, waiting, cancellationToken).ConfigureAwait(false);
            }
            else if (!await cursor.WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                throw Changed(journal.Partition);
            }
        }
        var rest = range.Start.Value > 0 ? remains?.RestAsync(new Position(journal.Partition, range.End), cancellationToken) : null;
        await foreach (var line in (rest ?? AsyncEnumerable.Empty<RecordedEvent>()).ConfigureAwait(false))
            AddAlone(line, waiting);
        await RequireSameAsync(journal, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Events that were deleted meanwhile may have their snapshots beyond the end that was read.</summary>
    private async Task RequireSameAsync(StoredJournal before, CancellationToken cancellationToken)
    {
        var now = await book.ReadJournalAsync(before.Partition, cancellationToken).ConfigureAwait(false);
        if (now?.Start != before.Start
            || !(await RewrittenAsync(now).ConfigureAwait(false)).SequenceEqual(await RewrittenAsync(before).ConfigureAwait(false)))
            throw Changed(before.Partition);

        async Task<List<JournalLedger>> RewrittenAsync(StoredJournal journal) =>
            [.. (await journal.ReadLedgersAsync(cancellationToken).ConfigureAwait(false)).Where(link => link.Rewritten is not null)];
    }

    private static DaybookException Changed(PartitionId partition) =>
        new(ErrorCode.Unavailable, $"The journal of partition {partition} has changed. Export again.");

    private async ValueTask AddAsync(
        FeedBatch batch, FeedCursor cursor, TenantRemains? remains, WaitingLines waiting, CancellationToken cancellationToken)
    {
        var shares = cursor.Shares!.ToDictionary(share => share.Offset);
        var found = remains is null ? batch.Events
            : cursor.Expired!.SelectMany(remains.GapsOf).Concat(cursor.Entries!.SelectMany(remains.SnapshotsIn)).Concat(batch.Events);
        foreach (var record in found.GroupBy(recorded => recorded.Position.Offset.Value).OrderBy(record => record.Key))
        {
            foreach (var recorded in record.Where(each => remains is not null && scope.Contains(each.Stream)))
                (await remains!.AddAsync(recorded, cancellationToken).ConfigureAwait(false)).ForEach(line => AddAlone(line, waiting));
            var events = record.Where(each => !Remains.Are(each)).Select(deletions.Edit).ToList();
            events.ForEach(recorded => Add(recorded, events.Count, shares.GetValueOrDefault(record.Key), waiting));
        }
        cursor.Shares!.Clear();
        cursor.Entries!.Clear();
        cursor.Expired!.Clear();
    }

    /// <summary>Adds a gap, a snapshot or a carried timer, which is a transaction of its own.</summary>
    private void AddAlone(RecordedEvent line, WaitingLines waiting)
    {
        _hasRemains = true;
        Add(line, inRecord: 1, share: null, waiting);
    }

    private void Add(RecordedEvent recorded, int inRecord, RecordShare? share, WaitingLines waiting)
    {
        var isOwn = scope.Contains(recorded.Stream);
        var isWanted = isOwn ? matches(recorded) : IsErasure(recorded);
        (_hasEvents, _isFiltered) = (_hasEvents || isOwn, _isFiltered || (isOwn && !isWanted));
        if (isOwn || (_timers.HasPending && recorded.Type == EngineEvents.Ended))
            _timers.Add(recorded);
        if (isWanted)
            waiting.Add(new WaitingLine(Remains.Are(recorded) ? EventJson.Of(recorded) : EventJson.WithPlace(recorded), inRecord, share));
    }

    /// <summary>Erasures that 0.2.0 recorded have no tenant in their metadata.</summary>
    private bool IsErasure(RecordedEvent recorded) =>
        recorded.Type == DataSubjectForgotten.Type && EngineEvents.IsPartitionStream(recorded.Stream) && !(recorded.Metadata.Time >= before)
        && (recorded.Metadata.Tenant is { } tenant ? tenant == scope.Tenant
            : JsonBodies.Parse(recorded.Data.Span) is { } body
                && TimerBodies.Member(body, "subject")?.Value is { ValueKind: JsonValueKind.String } subject
                && TenantScope.KeyOf(subject.GetString()!).StartsWith(scope.Prefix, StringComparison.Ordinal));
}
