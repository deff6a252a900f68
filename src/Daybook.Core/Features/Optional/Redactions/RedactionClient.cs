using Daybook.Coordination;
using Daybook.Core.Log;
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
/// <param name="level">Returns the book's level.</param>
internal sealed class RedactionClient(
    CurrentModel models, IPartitionClient partitions, TimeSpan handlerTimeout, Scheduler scheduler, TimeProvider time, Func<Version> level)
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
        var (order, report) = await PlanAsync(request, cancellationToken).ConfigureAwait(false);
        if (order is null)
        {
            await ForceRunningAsync(request, cancellationToken).ConfigureAwait(false);
            return report;
        }
        RequireDecision(request, report);
        await starting().ConfigureAwait(false);
        return await _removals.PlaceAsync(order, cancellationToken).ConfigureAwait(false) ? report
            : throw new DaybookException(ErrorCode.Unavailable,
                $"An earlier redaction of '{report.Streams[0].Stream}' is still running. Try again when it has finished.");
    }

    /// <summary>Waits for an earlier redaction of the same stream, which may be that of a caller that failed, and then for this one.
    /// </summary>
    public async ValueTask<RedactionReport> RunAsync(RedactionRequest request, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (order, report) = await PlanAsync(request, cancellationToken).ConfigureAwait(false);
            if (order is null)
            {
                await ForceRunningAsync(request, cancellationToken).ConfigureAwait(false);
                await WaitForAllAsync(cancellationToken).ConfigureAwait(false);
                return report;
            }
            RequireDecision(request, report);
            var isPlaced = await _removals.PlaceAsync(order, cancellationToken).ConfigureAwait(false);
            await _removals.WaitAsync(order.Id, cancellationToken).ConfigureAwait(false);
            if (!isPlaced)
                continue;
            var later = new RemovalFindings();
            await _removals.CheckAgainAsync(order, later, cancellationToken).ConfigureAwait(false);
            // A timer or reaction may have copied an old value into a new event meanwhile.
            var search = new BookSurvey(RedactionPlan.Parse(order.Content), partitions, scheduler, time);
            await search.RunAsync(cancellationToken).ConfigureAwait(false);
            return report with
            {
                Remains = [.. report.Remains.Union(search.Remains).Union(request.Force ? search.Changes : [])],
                Unreachable = [.. report.Unreachable.Union(later.Unreachable())],
            };
        }
    }

    private static void RequireDecision(RedactionRequest request, RedactionReport report)
    {
        if (report.Doubtful.Count > 0 && !request.ExcludeDoubtful)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"These places may have an old value, and cannot be found afterwards: {string.Join(' ', report.Doubtful)} Nothing was " +
                "changed. Set IncludeDoubtful or ExcludeDoubtful, or pass --include-doubtful or --exclude-doubtful to the tool.");
    }

    /// <summary>Once the events have their new values, a repeated request has no order of its own by which to find the stuck one.
    /// </summary>
    private async ValueTask ForceRunningAsync(RedactionRequest request, CancellationToken cancellationToken)
    {
        if (request.Force)
            await partitions.QueryAsync(new ForceRedactionsQuery(default, request.Stream.Value), cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask WaitForAllAsync(CancellationToken cancellationToken)
    {
        var running = await _removals.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var redaction in running.Where(each => each.Kind == RedactionPlan.Kind))
            await _removals.WaitAsync(redaction.Id, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<(RemovalOrder? Order, RedactionReport Report)> PlanAsync(RedactionRequest request, CancellationToken token)
    {
        var planner = new RedactionPlanner(partitions, models.Now, scheduler, time, handlerTimeout);
        var (plan, report) = await planner.PlanAsync(request, token).ConfigureAwait(false);
        if (plan is null)
            return (null, report);
        if (RedactedHeaders.AreNamedBy(request))
            BookLevels.Require(level(), BookLevels.V07, "Redacting a header");
        var order = plan.ToOrder() with { Force = request.Force };
        var findings = await _removals.CheckAsync(order, [], token).ConfigureAwait(false);
        return (order, report with { Unreachable = [.. findings.Unreachable().Select(plan.Old.Hide)] });
    }
}
