using Daybook.Coordination;
using Daybook.Projections;

namespace Daybook;

/// <summary>Fails the start if a projection of the edition cannot have its order. With one partition, all orders are the same.</summary>
internal static class OrderChecks
{
    /// <summary>The store and the sink open independently, so each checks the level if it is known by then.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no order yet.</exception>
    public static void RequireLevel(IEnumerable<Type> consumers, int partitions, Version? level)
    {
        if (partitions == 1 || level is null || level >= BookLevels.V05)
            return;
        foreach (var consumer in consumers)
        {
            if (OrderRule.Of(consumer, static () => null) is { IsRequired: true, WantsMerge: true } rule)
                throw rule.LevelRefusal();
        }
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book, the sink or a stored build cannot give
    /// the order.</exception>
    public static async ValueTask RequireAsync(IEnumerable<OpenProjection> consumers, ReadModelSite site, CancellationToken token)
    {
        if (site.Partitions() is not (> 1 and var partitions))
            return;
        var required = consumers.Where(consumer => consumer.Audience.Order is { IsRequired: true }).ToList();
        RequireLevel(required.Select(consumer => consumer.Audience.Order!.Class), partitions, site.Level());
        foreach (var consumer in required)
        {
            var rule = consumer.Audience.Order!;
            if (rule.WantsMerge && OrderRule.ObstacleOf(consumer.Writer, site.IsSpread) is { } obstacle)
                throw rule.Refusal(
                    $"{obstacle} Keep the read models in PostgreSQL, or set Order = ProjectionOrder.ByPartition if it needs no order.");
        }
        if (await CompareAsync(required, token).ConfigureAwait(false) is { } refusal)
            throw refusal;
    }

    /// <summary>Commands work while the sink is down, so that does not fail the start. The <see cref="OrderReport"/> compares later.
    /// </summary>
    private static async ValueTask<DaybookException?> CompareAsync(List<OpenProjection> consumers, CancellationToken token)
    {
        List<DaybookException> refusals = [];
        foreach (var consumer in consumers)
        {
            var rule = consumer.Audience.Order!;
            if (rule.IsAtomic || consumer.Writer is not IOrderedWriter writer)
                continue;
            try
            {
                var position = await writer.ReadCurrentPositionAsync(token).ConfigureAwait(false);
                if (position is not (null or IOrderedWriter.Start) && RefusalOf(rule, OrderMark.Parse(position).Mark) is { } refusal)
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
        return refusals.Count == 0 ? null
            : new(ErrorCode.InvalidArgument, string.Join(Environment.NewLine, refusals.Select(refusal => refusal.Message)));
    }

    private static DaybookException? RefusalOf(OrderRule rule, OrderMark? mark)
    {
        var hasLeft = mark is { HasLeft: true };
        var view = mark is null || hasLeft ? ProjectionOrder.ByPartition : mark.View;
        return rule.IsMetBy(view, hasLeft) ? null : rule.Refusal(
            $"Its stored build {(hasLeft ? "has left the order" : $"runs {view}")}. Raise the Version in its [Projection] attribute to " +
            $"rebuild it, or set Order = ProjectionOrder.{view} to keep the build if its rows do not depend on the order.");
    }
}
