using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Model;
using Daybook.Plugins;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>What a module registers. It is replayed into each model that the module is part of.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ModuleRegistrations : IPluginBuilder, IContextUpcasts
{
    private readonly List<Action<BookModelBuilder>> _all = [];

    public ProjectionRegistrations Projections { get; } = new();

    public IServiceCollection Services { get; } = new ServiceCollection();

    public void AddTo(BookModelBuilder model) => _all.ForEach(registration => registration(model));

    public IPluginBuilder AddBehavior<TBehavior>()
        where TBehavior : class, ICommandBehavior => Add(model => model.AddBehavior(typeof(TBehavior)));

    public IPluginBuilder AddProjection<TProjection, TDocument>()
        where TProjection : class, IDocumentProjection<TDocument>
        where TDocument : class
    {
        Projections.AddDocuments<TProjection, TDocument>();
        InjectedReadModel<TDocument>.Register(Services);
        return this;
    }

    public IPluginBuilder AddReaction<TReaction>()
        where TReaction : class, IReaction
    {
        Projections.AddReaction<TReaction>();
        return Add(model => model.Unregistered.Known.Add(typeof(TReaction)));
    }

    public IPluginBuilder AddHandlersFrom<T>() => Add(model => model.AddAssembly(typeof(T).Assembly));

    public IPluginBuilder AddHandlers(Type handlers)
    {
        ArgumentNullException.ThrowIfNull(handlers);
        return Add(model => model.AddHandlers(handlers));
    }

    public IPluginBuilder AddAggregate<TState>()
        where TState : class => Add(model => model.AddAggregate(typeof(TState)));

    public IPluginBuilder AddEvent<TEvent>()
        where TEvent : notnull => Add(model => model.AddLooseEvent(typeof(TEvent)));

    public IPluginBuilder AddUpcast<TOld, TNew>(Func<TOld, TNew> upcast)
        where TOld : class
        where TNew : class => Add(BookModelBuilder.Upcast(upcast));

    IPluginBuilder IContextUpcasts.Add<TOld, TNew>(Func<TOld, EventContext, TNew> upcast) => Add(BookModelBuilder.Upcast(upcast));

    public IPluginBuilder Ignore(string eventType)
    {
        ArgumentException.ThrowIfNullOrEmpty(eventType);
        return Add(model => model.Ignore(eventType));
    }

    private ModuleRegistrations Add(Action<BookModelBuilder> registration)
    {
        _all.Add(registration);
        return this;
    }
}
