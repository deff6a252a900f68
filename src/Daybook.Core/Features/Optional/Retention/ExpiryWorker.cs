using System.Runtime.CompilerServices;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The <see cref="ExpiryJob"/>s of the partitions that are owned here. They read ledgers one at a time.</summary>
internal sealed class ExpiryWorker(BookEngine engine, RetentionRules rules)
{
    private readonly ConditionalWeakTable<PartitionOwner, ExpiryJob> _jobs = [];
    private readonly JobTurns _turns = new(engine.Plan.Scheduler);

    public ExpiryJob JobOf(PartitionOwner owner) => _jobs.GetValue(owner, each => new ExpiryJob(engine, each, rules, _turns));

    /// <summary>Deletes all that has expired, without waiting for the jobs' next turn. A failure is logged, and left to the job.</summary>
    /// <param name="rests">Whether to leave most of the time to others.</param>
    /// <param name="cancellationToken">Stops between two steps; what was begun is done again.</param>
    public async ValueTask WorkAsync(bool rests, CancellationToken cancellationToken)
    {
        var pace = new BackgroundPace(engine.Plan.Scheduler, engine.Plan.Time);
        pace.Begin();
        foreach (var job in engine.Router.Owners.Select(JobOf))
        {
            try
            {
                await job.WorkAsync(work => work(rests ? pace.RestAsync : static _ => default), cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested) // a store may throw anything
            {
                job.Options.LogFailure!(e);
            }
        }
    }
}
