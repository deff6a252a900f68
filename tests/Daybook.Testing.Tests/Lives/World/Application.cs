using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The releases of the simulated shop. Compiling handlers takes longer than a short life, so lives share the results.</summary>
internal sealed class Application
{
    /// <summary>A maintenance job that opens the book without the application's code.</summary>
    public const int NoRelease = 0;

    public const int LastRelease = 3;

    private readonly Dictionary<(int Release, int Machine), (BookModel Model, FoldIdentity[] Folds)> _models = [];

    public KeyStore Keys { get; } = new();

    /// <summary>Makes the stores for a book with a layout; null to keep them in memory.</summary>
    public Func<Scheduler, Layout, Site>? NewSite { get; init; }

    /// <summary>Carries out the steps that have an incident; null if the stores are in memory.</summary>
    public Func<Life, Incident, Random, Task>? Incidents { get; init; }

    /// <summary>Changes each aggregate before a process starts. Only a seeded fault does.</summary>
    public Action<AggregateModel>? Mislead { get; set; }

    /// <summary>Registers a release for one process.</summary>
    /// <param name="release">The release.</param>
    /// <param name="machine">Processes that run at the same time need different ones, because a model caches keys.</param>
    /// <param name="outside">The services that the release calls.</param>
    public DaybookBuilder Register(int release, int machine, Outside outside)
    {
        var book = new DaybookBuilder();
        if (release == NoRelease)
            return book;
        var model = ModelOf(release, machine);
        book.AddTimers().Setup.Adjust(seams => seams with { Model = model });
        foreach (var feature in Feature.All())
            feature.AddConsumers(book, release, outside);
        book.Retention!.Every = Server.Never;
        return book;
    }

    /// <summary>A book adapts the folds of its model to its level and history. The next book must not inherit that: after one at level
    /// 0.2.0, it would store no states with its heads.</summary>
    private BookModel ModelOf(int release, int machine)
    {
        if (!_models.TryGetValue((release, machine), out var known))
        {
            var model = Compile(release);
            _models[(release, machine)] = known = (model, [.. model.Aggregates.Select(aggregate => aggregate.Fold)]);
        }
        foreach (var (aggregate, fold) in known.Model.Aggregates.Zip(known.Folds))
        {
            aggregate.Fold = fold;
            Mislead?.Invoke(aggregate);
            if (aggregate.Category is "sensor" or "score") // their folds change, also after events were deleted
                known.Model.Shapes.Known.Accept(aggregate.Category, FoldChanges.IdOf(aggregate));
        }
        return known.Model;
    }

    private BookModel Compile(int release)
    {
        var book = new DaybookBuilder().AddTimers().UseSubjectKeys(Keys);
        foreach (var feature in Feature.All())
            feature.AddHandlers(book, release);
        return book.BuildModel();
    }
}
