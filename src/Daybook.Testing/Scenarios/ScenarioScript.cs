namespace Daybook.Testing.Scenarios;

/// <summary>A scenario as it was written: what to register, and the commands in their order.</summary>
internal sealed class ScenarioScript(Action<DaybookBuilder> configure, IReadOnlyList<ScenarioStep> steps)
{
    public Action<DaybookBuilder> Configure => configure;

    public IReadOnlyList<ScenarioStep> Steps => steps;

    public ScenarioStep Last => steps[^1];

    public DaybookBuilder NewBuilder()
    {
        var builder = BookProbe.BuilderWithIdleTimers();
        configure(builder);
        return BookProbe.Isolate(builder);
    }

    /// <summary>Every stream that the scenario names.</summary>
    public IEnumerable<StreamId> Streams(BookProbe book) => steps.SelectMany(step => step.When.Streams(book.Catalog).Concat(
        step.Givens.Concat(step.Events).SelectMany(
            named => StreamFinder.Place(book, named).Select(placed => placed.Stream).Prepend(StreamFinder.Find(book, named)))));
}
