using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Plans redactions and starts them, from any process of a book.</summary>
/// <param name="models">What is registered.</param>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="handlerTimeout">How long the application's code may run for one event.</param>
/// <param name="scheduler">Runs the work.</param>
/// <param name="time">The clock.</param>
internal sealed class RedactionClient(
    CurrentModel models, IPartitionClient partitions, TimeSpan handlerTimeout, Scheduler scheduler, TimeProvider time)
{
    private readonly RemovalClient _removals = new(partitions, scheduler, time);

    public async ValueTask<RedactionReport> PreviewAsync(RedactionRequest request, CancellationToken cancellationToken) =>
        (await PlanAsync(request, cancellationToken).ConfigureAwait(false)).Report;

    /// <summary>Starts a redaction, and does not wait for it.</summary>
    /// <param name="request">The redaction.</param>
    /// <param name="starting">Is awaited once the request is known to be valid.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<RedactionReport> StartAsync(RedactionRequest request, Func<Task> starting, CancellationToken cancellationToken)
    {
        var (plan, report) = await PlanAsync(request, cancellationToken).ConfigureAwait(false);
        if (plan is null)
            return report;
        await starting().ConfigureAwait(false);
        return await _removals.PlaceAsync(plan.ToOrder(), cancellationToken).ConfigureAwait(false) ? report
            : throw new DaybookException(ErrorCode.Unavailable,
                $"An earlier redaction of '{plan.Streams[0]}' is still running. Try again when it has finished.");
    }

    /// <summary>Waits for an earlier redaction of the same stream, which may be that of a caller that failed, and then for this one.
    /// </summary>
    public async ValueTask<RedactionReport> RunAsync(RedactionRequest request, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (plan, report) = await PlanAsync(request, cancellationToken).ConfigureAwait(false);
            if (plan?.ToOrder() is not { } order)
            {
                await WaitForAllAsync(cancellationToken).ConfigureAwait(false);
                return report;
            }
            var isPlaced = await _removals.PlaceAsync(order, cancellationToken).ConfigureAwait(false);
            await _removals.WaitAsync(order.Id, cancellationToken).ConfigureAwait(false);
            if (isPlaced)
                return report;
        }
    }

    private async ValueTask WaitForAllAsync(CancellationToken cancellationToken)
    {
        var running = await _removals.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var redaction in running.Where(each => each.Kind == RedactionPlan.Kind))
            await _removals.WaitAsync(redaction.Id, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask<(RedactionPlan? Plan, RedactionReport Report)> PlanAsync(RedactionRequest request, CancellationToken token) =>
        new RedactionPlanner(partitions, models.Now, scheduler, time, handlerTimeout).PlanAsync(request, token);
}
