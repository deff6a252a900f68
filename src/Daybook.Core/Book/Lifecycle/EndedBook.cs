using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Learns that another process has ended the book, which goes on in other stores, and ends the ownerships here. An owner that writes
/// finds its ledger fenced; one that is only read from would answer from memory for as long as it has its lease.
/// </summary>
/// <param name="storage">The stores that had the book.</param>
/// <param name="router">The partitions that are owned here.</param>
/// <param name="ownership">A replica that forwards to the owner has nothing to end, and does not poll.</param>
/// <param name="scheduler">Runs it.</param>
/// <param name="time">The clock.</param>
internal sealed class EndedBook(
    Opening<StoredBook> storage, PartitionRouter router, IBookOwnership ownership, Scheduler scheduler, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    public async Task RunAsync(CancellationToken stopping)
    {
        var opened = await storage.OpenedAsync(stopping).ConfigureAwait(false);
        if (opened.Ledgers.ListsLocally)
            return; // no other process can end it
        DaybookException? end;
        while (ownership.IsForwarded || (end = await ReadEndAsync(opened, stopping).ConfigureAwait(false)) is null)
            await scheduler.DelayAsync(s_interval, time, stopping).ConfigureAwait(false);
        router.StepDown(end);
    }

    /// <returns>Null while the book is here, as far as the coordinator can be reached.</returns>
    private static async ValueTask<DaybookException?> ReadEndAsync(StoredBook opened, CancellationToken stopping)
    {
        try
        {
            await BookSuccession.ReadHereAsync(opened.Coordinator, stopping).ConfigureAwait(false);
            return null;
        }
        catch (DaybookException e)
        {
            return e.Code == ErrorCode.InvalidArgument ? e : null;
        }
    }
}
