using System.Globalization;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>
/// Makes the lines of an export. Every line is an event, which scripts rely on. So each names its transaction and that transaction's size,
/// and the first also carries what belongs to the whole book.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="withCopies">Whether the events include copies and claims.</param>
/// <param name="timersOf">Reads the timers of a partition. It is called only if a line sets one.</param>
internal sealed class BookExport(BookOperations book, bool withCopies, Func<PartitionId, Task<TimerStates>> timersOf)
{
    private (PartitionId Partition, TimerStates States)? _timers;
    private (PartitionId Partition, SharePage Page, Dictionary<long, RecordShare> Shares)? _current;

    /// <param name="events">All events, partition by partition. Their ends must have been measured already.</param>
    /// <param name="matches">Selects the events.</param>
    /// <param name="warn">Receives what the lines lack.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<string> LinesAsync(
        IAsyncEnumerable<RecordedEvent> events, Func<RecordedEvent, bool> matches, Action<string> warn,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var census = new TransactionCensus(withCopies);
        using var order = new ExportOrder();
        var (exported, isFirst) = (await DescribeAsync(warn, cancellationToken).ConfigureAwait(false), true);
        for (var partition = 0; partition < exported?.Partitions; partition++)
            await CountAsync(census, order, new PartitionId(partition), cancellationToken).ConfigureAwait(false);
        order.MergeUnnumbered();
        await foreach (var record in ByRecordAsync(events).ConfigureAwait(false))
        {
            foreach (var recorded in record.Where(matches))
            {
                var line = exported is not null ? EventJson.WithPlace(recorded) : EventJson.Of(recorded);
                if (exported is not null)
                    line = await WithTransactionAsync(census, order, line, recorded.Position, record.Count, cancellationToken)
                        .ConfigureAwait(false);
                if (recorded.Type == EventJson.TimerSet)
                    line = line with { Timer = await TimerOfAsync(recorded).ConfigureAwait(false) };
                if (isFirst && exported is not null)
                    line = line.Describing(exported);
                yield return line.ToLine();
                isFirst = false;
            }
        }
    }

    private static async IAsyncEnumerable<List<RecordedEvent>> ByRecordAsync(IAsyncEnumerable<RecordedEvent> events)
    {
        List<RecordedEvent> record = [];
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            if (record is [var first, ..] && first.Position != recorded.Position)
            {
                yield return record;
                record = [];
            }
            record.Add(recorded);
        }
        yield return record;
    }

    /// <returns>Null for a client of silos.</returns>
    private async Task<ExportedBook?> DescribeAsync(Action<string> warn, CancellationToken cancellationToken)
    {
        try
        {
            return await book.QueryAsync<ExportedBook>(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument && book is NodeOperations)
        {
            warn("This node does not serve the book's shapes and transactions, so the export lacks them. For an import, pass the book's " +
                "folder or store as --book.");
            return null;
        }
    }

    private async Task CountAsync(TransactionCensus census, ExportOrder order, PartitionId partition, CancellationToken cancellationToken)
    {
        for (SharePage? page = null; page is not { IsLast: true };)
        {
            census.Add(page = await PageAsync(partition, page?.Next, cancellationToken).ConfigureAwait(false));
            order.Add(partition, page);
        }
    }

    private async ValueTask<EventJson> WithTransactionAsync(
        TransactionCensus census, ExportOrder order, EventJson line, Position at, int inRecord, CancellationToken cancellationToken)
    {
        if (_current is not { } current || current.Partition != at.Partition || current.Page.Next <= at.Offset.Value)
        {
            var page = await PageAsync(at.Partition, at.Offset.Value, cancellationToken).ConfigureAwait(false);
            _current = current = (at.Partition, page, page.Shares.ToDictionary(each => each.Offset));
        }
        if (current.Page.Next <= at.Offset.Value)
            return line; // the owner has served a record that the ledgers do not show yet
        var share = current.Shares.GetValueOrDefault(at.Offset.Value);
        return census.WithTransaction(order.WithOrder(line, share), share, inRecord);
    }

    private async ValueTask<string?> TimerOfAsync(RecordedEvent scheduled)
    {
        var partition = scheduled.Position.Partition;
        if (_timers?.Partition != partition)
            _timers = (partition, await timersOf(partition).ConfigureAwait(false));
        return _timers.Value.States.StateOf(scheduled);
    }

    private Task<SharePage> PageAsync(PartitionId partition, long? from, CancellationToken cancellationToken) => book.QueryAsync<SharePage>(
        cancellationToken, ("partition", partition.ToString()), ("from", from?.ToString(CultureInfo.InvariantCulture)));
}
