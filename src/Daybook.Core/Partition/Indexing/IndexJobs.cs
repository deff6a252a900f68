using Daybook.Jobs;

namespace Daybook.Core.Partition;

/// <summary>Starts the jobs that keep an index of one ownership up to date. Each runs when it is woken, until nothing is left.</summary>
/// <param name="jobs">The book's supervisor.</param>
/// <param name="partition">The partition.</param>
/// <param name="failed">Handles and logs each failure.</param>
/// <param name="ended">Stops them.</param>
internal sealed class IndexJobs(JobSupervisor jobs, PartitionId partition, Func<Exception, ValueTask> failed, CancellationToken ended)
{
    /// <param name="name">The name of the job.</param>
    /// <param name="step">Does some work, and returns whether there may be more.</param>
    public Job Start(string name, Func<CancellationToken, ValueTask<bool>> step) => jobs.Start(
        new(name)
        {
            Partition = partition, First = NextRun.WhenWoken, Backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(30)),
            StuckAfter = TimeSpan.FromMinutes(1), LogFailure = static _ => { },
        },
        async (_, token) =>
        {
            try
            {
                return await step(token).ConfigureAwait(false) ? NextRun.Now : NextRun.WhenWoken;
            }
            catch (Exception e) when (!ended.IsCancellationRequested)
            {
                await failed(e).ConfigureAwait(false);
                throw;
            }
        },
        ended);
}
