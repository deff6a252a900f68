using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections.Memory;

namespace Daybook;

/// <summary>Combines what the application has registered with what modules add.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ModuleComposer(DaybookBuilder application)
{
    private readonly MemoryProjections _memory = new();

    /// <exception cref="DaybookException">A module is refused. If two conflict, it is the last one.</exception>
    public BookModel Compose(IReadOnlyList<BookModule> modules)
    {
        var model = Build(modules, isPartial: false);
        var commands = model.Commands.GroupBy(command => CommandNames.FullNameOf(command.CommandType));
        if (commands.FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw modules[^1].Refusal($"it handles the command '{twice.Key}', which the program or another plugin already handles");
        var projections = application.Projections.Names.Select(own => own.Name).Concat(modules.SelectMany(module => module.Projections));
        if (projections.GroupBy(name => name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1) is { } shared)
            throw modules[^1].Refusal($"the program or another plugin already has a projection '{shared.Key}'");
        if (modules.Count > 0 && application.Projections.HasStates && ChangedState(model) is { } state)
            throw modules[^1].Refusal($"it changes which events '{state}' folds, and the program has a read model of that state. " +
                "Register those events and upcasts in the program");
        return model;
    }

    /// <summary>Prepares a module. If the application keeps read models in memory, each version of the module rebuilds its own, and only
    /// its reactions keep their progress.</summary>
    public void Prepare(BookModule module, Book book, BookModel model) => module.Prepare(book, model, (projections, services) =>
    {
        var plan = application.PlanOf(projections, new ModuleDecoder(Build([module]).Codec, model.Shapes.Known), services);
        return application.HasProjectionSink ? plan : plan with { Sink = _ => new(_memory.WithoutReadModels()) };
    });

    /// <summary>The version of such a read model is fixed when the program starts.</summary>
    private Type? ChangedState(BookModel model) =>
        application.Projections.StatesIn(model).Except(application.Projections.StatesIn(Build([]))).FirstOrDefault().Key;

    private BookModel Build(IEnumerable<BookModule> modules, bool isPartial = true) => ModelFactory.Build(
    [
        .. application.Registrations, model => model.IsPartial |= isPartial,
        .. modules.Select(module => (Action<BookModelBuilder>)module.AddTo),
    ]);
}
