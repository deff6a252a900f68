using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>Records the store's quorums and racks in the book: at the start, and when bookies join. It writes only when its own settings
/// change, so processes with different settings do not keep overwriting each other.</summary>
internal sealed class ReplicationRecorder(StoredBook book, IReplicationSettings settings)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private byte[] _recorded = [];

    public static void Start(StoredBook book, JobSupervisor jobs)
    {
        if (book.Replication is { } settings)
            book.Parts.Own(jobs.NewScope()).Start(new("replication-record"), new ReplicationRecorder(book, settings).StepAsync);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var now = settings.Describe(_recorded);
        if (!now.AsSpan().SequenceEqual(_recorded) && await book.RecordReplicationAsync(settings.Describe, stopping).ConfigureAwait(false))
            _recorded = now;
        return NextRun.After(s_interval);
    }
}
