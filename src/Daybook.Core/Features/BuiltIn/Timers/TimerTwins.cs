using Daybook.Coordination;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Sets <see cref="AggregateModel.Twins"/>. Earlier releases stored a timer whose key could mean two aggregates in either of them. The book
/// records each such pair, because its timers outlive the handler that set them.
/// </summary>
internal static partial class TimerTwins
{
    /// <summary>One shape for each pair of aggregates that a handler takes under one key.</summary>
    public static IEnumerable<KeyShape> ShapesOf(BookModel model) =>
        from pair in model.Commands.SelectMany(binding => binding.Twins).Distinct()
        where pair.One.TrailingEvents is not null && string.CompareOrdinal(pair.One.Category, pair.Other.Category) < 0
        select ShapeOf(pair.One.Category, pair.Other.Category);

    /// <summary>Records the pairs of a model in a book below level 0.6.0, whose releases did not.</summary>
    /// <returns>Their records.</returns>
    public static async ValueTask<RecordedShape[]> RecordAsync(ICoordinator coordinator, BookModel model, CancellationToken token)
    {
        RecordedShape[] pairs = [.. ShapesOf(model).Select(shape => shape.ToRecord())];
        while (pairs.Length > 0)
        {
            var found = await ShapeRecords.ReadAsync(coordinator, token).ConfigureAwait(false);
            var missing = pairs.Where(pair => !found.Keys.Any(each => each.Kind == pair.Kind && each.Name == pair.Name));
            if (await found.TryAddAsync(coordinator, [.. missing], token).ConfigureAwait(false))
                break;
        }
        return pairs;
    }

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
        foreach (var binding in model.Commands)
            binding.TakesTwin = binding.Aggregates.Any(aggregate => aggregate.Twins.Count > 0);
    }

    private static KeyShape ShapeOf(string one, string other) =>
        new(StoredKind.Twins, $"{one}+{other}", [new("1", KeyForm.OfConstant(one)), new("2", KeyForm.OfConstant(other))]);

    [LoggerMessage(1213, LogLevel.Information,
        "An earlier release may have set timers that belong to both '{One}' and '{Other}', so a command that changes a timer of either " +
        "locks both. When those timers have ended, call AcceptShape(\"{Name}\", \"{Id}\") on the builder.")]
    private static partial void LogLinked(ILogger logger, string one, string other, string name, string id);
}
