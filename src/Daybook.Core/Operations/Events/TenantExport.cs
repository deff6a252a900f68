using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>
/// Makes the lines of one tenant's export: its streams with their copies and claims, and the erasures of its data subjects. It reads only
/// the partitions and ranges that may have them, and only once. A line needs facts that come later in the journals, so the events wait in
/// a temporary file.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="scope">The tenant.</param>
/// <param name="matches">Selects among the tenant's events.</param>
/// <param name="before">Timers and erasures are exported as they were before this time; null for now.</param>
internal sealed class TenantExport(StoredBook book, TenantScope scope, Func<RecordedEvent, bool> matches, DateTimeOffset? before)
{
    private static readonly RangeFilter s_ends = RangeFilter.Of(null, [EngineEvents.Ended], null, RangeTraits.None)!;

    private readonly TimerStates _timers = new(before);
    private bool _hasEvents;
    private bool _lacksEvents;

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
        using var waiting = new WaitingLines();
        foreach (var journal in journals)
            await ReadAsync(journal.Partition, isTruncated, census, waiting, cancellationToken).ConfigureAwait(false);
        if (!_hasEvents)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book has no events in the scope of tenant '{scope.Tenant}'. Check the name, which is case-sensitive. Commands that " +
                "were sent outside a scope belong to no tenant, whatever their metadata says.");
        if (isTruncated || _lacksEvents)
            warn("Events were truncated or have expired, so the export may lack some of the tenant's. An import rejects such streams.");
        if (!_timers.IsReadable)
            warn("The book's serializer does not write JSON, so the tool cannot tell which timers have fired. An import rejects them.");
        foreach (var (index, (line, inRecord, share)) in waiting.Read().Index())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var whole = census.WithTransaction(line, share, inRecord) with
            {
                Timer = line.Type == EngineEvents.Scheduled ? _timers.StateOf(line.ToEvent()) : null,
            };
            yield return (index == 0 ? whole.Describing(exported) : whole).ToLine();
        }
    }

    private async Task ReadAsync(
        PartitionId partition, bool isTruncated, TransactionCensus census, WaitingLines waiting, CancellationToken cancellationToken)
    {
        var feed = await LedgerFeed.OpenAsync(
            partition, book.Ledgers, book.Coordinator, Scheduler.ThreadPool, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        var (range, shares) = (await feed.RangeAsync(cancellationToken).ConfigureAwait(false), new List<RecordShare>());
        var own = RangeFilter.Of(null, null, scope.Tenant, RangeTraits.Notices | (isTruncated ? RangeTraits.Branches : RangeTraits.None))!;
        var withEnds = own.Or(s_ends);
        var cursor = new FeedCursor(partition, feed.Reader, range.Start, new(feed.Reader) { Refresh = feed.RefreshAsync })
        {
            Shares = shares,
        };
        await using var closing = cursor.ConfigureAwait(false);
        for (; cursor.Next < range.End; shares.Clear())
        {
            // One entry at a time, because the filter changes with the timers.
            var filter = _timers.HasPending ? withEnds : own;
            if (await cursor.ReadAsync(range.End, 1, withCopies: true, filter, cancellationToken).ConfigureAwait(false) is { } batch)
            {
                census.Add(new SharePage(shares, batch.Next.Value, IsLast: false, isTruncated));
                _lacksEvents |= batch.LacksEvents;
                Add(batch.Events, shares.ToDictionary(share => share.Offset), waiting);
            }
            else if (!await cursor.WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                throw new DaybookException(ErrorCode.Unavailable, $"The journal of partition {partition} has changed. Export again.");
            }
        }
    }

    private void Add(IReadOnlyList<RecordedEvent> events, Dictionary<long, RecordShare> shares, WaitingLines waiting)
    {
        var inRecords = events.CountBy(recorded => recorded.Position.Offset.Value).ToDictionary();
        foreach (var recorded in events)
        {
            var (isOwn, offset) = (scope.Contains(recorded.Stream), recorded.Position.Offset.Value);
            _hasEvents |= isOwn;
            if (isOwn || (_timers.HasPending && recorded.Type == EngineEvents.Ended))
                _timers.Add(recorded);
            if (isOwn ? matches(recorded) : IsErasure(recorded))
                waiting.Add(new WaitingLine(EventJson.Of(recorded), inRecords[offset], shares.GetValueOrDefault(offset)));
        }
    }

    /// <summary>Erasures that 0.2.0 recorded have no tenant in their metadata.</summary>
    private bool IsErasure(RecordedEvent recorded) =>
        recorded.Type == DataSubjectForgotten.Type && EngineEvents.IsPartitionStream(recorded.Stream) && !(recorded.Metadata.Time >= before)
        && (recorded.Metadata.Tenant is { } tenant ? tenant == scope.Tenant
            : JsonBodies.Parse(recorded.Data.Span) is { } body
                && TimerBodies.Member(body, "subject")?.Value is { ValueKind: JsonValueKind.String } subject
                && TenantScope.KeyOf(subject.GetString()!).StartsWith(scope.Prefix, StringComparison.Ordinal));
}
