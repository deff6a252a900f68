using System.Reflection;

namespace Daybook.Testing.Scenarios;

/// <summary>Explains a failed scenario that has events which no state takes: most often old versions, whose upcasts it lacks.</summary>
internal static class MissingUpcasts
{
    /// <returns>The explanation; null if there are no such events.</returns>
    public static string? Find(ScenarioScript script, BookProbe book)
    {
        var names = script.Steps.SelectMany(step => step.Givens.Concat(step.Events)).SelectMany(named => named.Events)
            .Where(e => e.GetType().GetCustomAttribute<EventTypeAttribute>() is { ChangesState: true })
            .Where(e => !book.Catalog.Aggregates.Any(aggregate => StreamFinder.Handles(book, aggregate, e)))
            .Select(e => e.GetType().Name).Distinct().ToList();
        return names.Count == 0 ? null
            : $"No state takes events of type {string.Join(", ", names)}. If the application upcasts them, the scenario needs that " +
                $"registration too: Scenario.For(book => book.AddHandlersFrom<…>().AddUpcast<{names[0]}, …>(…)).";
    }
}
