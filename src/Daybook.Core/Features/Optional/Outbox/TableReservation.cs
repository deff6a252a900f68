using Daybook.Jobs;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>Keeps a table prepared while the book is open, even in a process that does not relay it.</summary>
internal sealed class TableReservation : IAsyncDisposable
{
    private readonly IOutboxTable _table;
    private readonly Job _job;

    public TableReservation(Book book, string name, IOutboxTable table)
    {
        _table = table;
        _job = book.Features.Jobs.Start(
            new("outbox-connection") { Instance = name, Time = book.Scheduler.RunningClock(book.Time) }, StepAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _job.DisposeAsync().ConfigureAwait(false);
        await _table.ReleaseAsync().ConfigureAwait(false);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        // The relay and the code that queues report a database that cannot be used.
        await _table.ReserveAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return NextRun.After(RelayPace.Interval);
    }
}
