using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>What the partitions of one subscriber share.</summary>
/// <param name="Member">The id of the subscriber.</param>
/// <param name="Record">The subscription.</param>
/// <param name="Reader">Reads events.</param>
/// <param name="Filter">Which.</param>
/// <param name="Handover">Where they go.</param>
/// <param name="Scheduler">Runs the work.</param>
/// <param name="Time">Measures pauses.</param>
internal sealed record SubscriptionContext(
    string Member, SubscriptionRecord Record, BookReader Reader, EventFilter Filter, Handover Handover, Scheduler Scheduler,
    TimeProvider Time)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    /// <summary>Whether the book reports metrics. A simulated one does not: measuring the lag is work, and would change its run.</summary>
    public bool IsObserved { get; init; }

    public TenantScope Scope => Filter.Tenant is { } tenant ? TenantScope.Named(tenant) : default;

    public required ParkedEvents Parked { get; init; }

    public required JobSupervisor Jobs { get; init; }

    /// <summary>Stops the jobs of a subscriber that is still enumerated when the book closes.</summary>
    public required CancellationToken Closing { get; init; }

    /// <summary>The options of one of its jobs. The application's loop decides how long an event may take.</summary>
    public JobOptions OptionsOf(string job) => new(job)
    {
        Instance = Record.Name, StuckAfter = TimeSpan.FromMinutes(1), CancelsHungSteps = false,
        Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)),
    };

    /// <summary>Asks the owner of a partition to apply the record's notes to the dead letters. After a failure they stay valid.</summary>
    public async Task TryApplyNotesAsync(PartitionId partition)
    {
        using var late = new CancellationTokenSource(s_patience, Time);
        try
        {
            await Parked.ApplyNotesAsync(partition, late.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException || TransientErrors.IsOutage(e))
        {
            // A subscriber asks again.
        }
    }

    /// <summary>Changes the subscription, but does not wait for ever.</summary>
    /// <returns>Null when it failed in a way that passes: then it is as it was, or as it should be.</returns>
    public async ValueTask<SubscriptionState?> TryChangeAsync(Func<SubscriptionState, SubscriptionState> change)
    {
        using var late = new CancellationTokenSource(s_patience, Time);
        try
        {
            return await Record.ChangeAsync(found => found is null ? null : change(found), late.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException { IsTransient: true } or InDoubtException or OperationCanceledException
            || (e is not DaybookException && TransientErrors.IsOutage(e)))
        {
            return null;
        }
    }
}
