using Daybook.Projections;

namespace Daybook;

/// <summary>Fails the start if a projection cannot have its order. With one partition, all orders are the same.</summary>
internal static class OrderChecks
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the sink or a stored build cannot give the order.
    /// </exception>
    public static async ValueTask RequireAsync(IEnumerable<OpenProjection> consumers, ReadModelSite site, CancellationToken token)
    {
        if (site.Partitions() is not > 1)
            return;
        var required = consumers.Where(consumer => consumer.Audience.Order is not null).ToList();
        foreach (var consumer in required)
        {
            var rule = consumer.Audience.Order!;
            if (rule.WantsMerge && OrderRule.ObstacleOf(consumer.Writer, site.IsSpread) is { } obstacle)
                throw rule.Refusal(
                    $"{obstacle} Keep the read models in PostgreSQL, or {rule.SettingFor(ProjectionOrder.ByPartition)} " +
                    "if it needs no order.");
        }
        if (await CompareAsync(required, site, token).ConfigureAwait(false) is [_, ..] refusals)
            throw new DaybookException(ErrorCode.InvalidArgument, string.Join(Environment.NewLine, refusals.Select(each => each.Message)));
    }

    /// <summary>Commands work while the sink is down, so that does not fail the start. The <see cref="OrderReport"/> compares later.
    /// </summary>
    private static async ValueTask<List<DaybookException>> CompareAsync(
        List<OpenProjection> consumers, ReadModelSite site, CancellationToken token)
    {
        List<DaybookException> refusals = [];
        foreach (var consumer in consumers)
        {
            var rule = consumer.Audience.Order!;
            if (consumer.Writer is not IAtomicWriter writer)
                continue;
            try
            {
                var position = await writer.ReadCurrentPositionAsync(token).ConfigureAwait(false);
                if (position is not (null or StoredOrder.Start) && RefusalOf(rule, position) is { } refusal
                    && !await site.KeepsOrder(consumer.Writer.Projection, token).ConfigureAwait(false))
                    refusals.Add(refusal);
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                break;
            }
            catch (DaybookException)
            {
                // Damage parks this projection alone.
            }
        }
        return refusals;
    }

    private static DaybookException? RefusalOf(OrderRule rule, string position)
    {
        var mark = OrderMark.Parse(position).Mark;
        var hasLeft = mark is { HasLeft: true };
        var view = position is "" || hasLeft ? ProjectionOrder.ByPartition : mark?.View ?? ProjectionOrder.ByCommand;
        return rule.IsMetBy(view, hasLeft) && (view == rule.Wanted || !rule.IsDefault) ? null : rule.Refusal(
            $"Its stored build {(hasLeft ? "has left the order" : $"runs {view}")}. Set Order = ProjectionOrder.{view} to keep the " +
            "build, if its rows do not depend on the order. Or raise the Version in its [Projection] attribute to rebuild it, but only " +
            "if none of its events were truncated or have expired.");
    }
}
