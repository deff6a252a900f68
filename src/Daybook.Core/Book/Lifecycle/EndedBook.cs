using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook;

/// <summary>
/// Learns that another process has ended the book, which goes on in other stores, and ends the ownerships here. An owner that writes
/// finds its ledger fenced; one that is only read from would answer from memory for as long as it has its lease.
/// </summary>
/// <param name="storage">The stores that had the book.</param>
/// <param name="router">The partitions that are owned here.</param>
/// <param name="ownership">A replica that forwards to the owner has nothing to end, and does not poll.</param>
internal sealed class EndedBook(Opening<StoredBook> storage, PartitionRouter router, IBookOwnership ownership)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    public void Start(JobSupervisor jobs) => jobs.Start(new("book-end-watch") { Backoff = new(s_interval, s_interval) }, StepAsync);

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var opened = await job.Progress.IdleUntilAsync(storage.OpenedAsync(stopping)).ConfigureAwait(false);
        if (opened.Ledgers.ListsLocally)
            return NextRun.Done; // no other process can end it
        try
        {
            if (!ownership.IsForwarded)
                await BookSuccession.ReadHereAsync(opened.Coordinator, stopping).ConfigureAwait(false);
            return NextRun.After(s_interval);
        }
        catch (DaybookException end) when (end.Code == ErrorCode.InvalidArgument)
        {
            router.StepDown(end);
            return NextRun.Done;
        }
    }
}
