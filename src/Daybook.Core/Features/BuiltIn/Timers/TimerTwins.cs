using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Sets <see cref="AggregateModel.Twins"/>. The book records each pair, because its timers outlive the handler that made their key
/// ambiguous: a later release may turn the edition on, or remove that handler.
/// </summary>
internal static partial class TimerTwins
{
    /// <summary>Links the aggregates that a handler without the edition takes under one key.</summary>
    public static void LinkGuessed(BookModelBuilder model)
    {
        foreach (var binding in model.Bindings.Where(binding => !binding.Edition.RefusesAmbiguousTimers && binding.Twins.Count > 0))
        {
            foreach (var (one, other) in binding.Twins.Where(pair => !pair.One.Twins.Contains(pair.Other)))
                one.Twins.Add(other);
            var states = string.Join(" and ", binding.Twins.Select(pair => pair.One.StateType.Name).Distinct());
            model.Warnings.AddGuess(new($"{binding.CommandType}",
                $"its handler takes {states} under one key, so a timer that it sets or cancels by that key can belong to any of them",
                $"If it has timers, name their aggregate with On<TState>(key). Then set {Edition.Setting}, which ends this warning"));
        }
        MarkBindings(model.Bindings);
    }

    /// <summary>One shape for each linked pair.</summary>
    public static IEnumerable<KeyShape> ShapesOf(IEnumerable<AggregateModel> aggregates) =>
        from one in aggregates
        from other in one.Twins
        where string.CompareOrdinal(one.Category, other.Category) < 0
        select ShapeOf(one.Category, other.Category);

    /// <summary>Links the pairs of earlier releases, unless the application has accepted that their timers have ended. Call it before
    /// the model decides a command.</summary>
    /// <param name="model">The release.</param>
    /// <param name="recorded">The book's keys.</param>
    /// <param name="logger">Learns how to end each link.</param>
    public static void LinkRecorded(BookModel model, IEnumerable<RecordedShape> recorded, ILogger logger)
    {
        var timed = model.Aggregates.Where(each => each.TrailingEvents is not null).ToDictionary(each => each.Category);
        foreach (var pair in recorded.Where(each => each.Kind == StoredKind.Twins))
        {
            var states = Array.ConvertAll(KeyShape.Parse(pair), use => timed.GetValueOrDefault(use.Form.Name ?? ""));
            if (states is not [{ } one, { } other] || one.Twins.Contains(other))
                continue;
            var shape = ShapeOf(one.Category, other.Category);
            if (model.Shapes.Known.IsAccepted(shape.Name, shape.AcceptedId))
                continue;
            one.Twins.Add(other);
            other.Twins.Add(one);
            LogLinked(logger, one.Category, other.Category, shape.Name, shape.AcceptedId);
        }
        MarkBindings(model.Commands);
    }

    private static KeyShape ShapeOf(string one, string other) =>
        new(StoredKind.Twins, $"{one}+{other}", [new("1", KeyForm.OfConstant(one)), new("2", KeyForm.OfConstant(other))]);

    private static void MarkBindings(IEnumerable<CommandBinding> bindings)
    {
        foreach (var binding in bindings)
            binding.TakesTwin = binding.Aggregates.Any(aggregate => aggregate.Twins.Count > 0);
    }

    [LoggerMessage(1213, LogLevel.Information,
        "An earlier release may have set timers that belong to both '{One}' and '{Other}', so a command that changes a timer of either " +
        "locks both. When those timers have ended, call AcceptShape(\"{Name}\", \"{Id}\") on the builder.")]
    private static partial void LogLinked(ILogger logger, string one, string other, string name, string id);
}
