using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Plugins;

/// <summary>What a plugin's entry registers, to be added to each model that the book makes.</summary>
internal sealed class PluginRegistrations : IPluginBuilder
{
    public List<Action<BookModelBuilder>> All { get; } = [];

    public ProjectionRegistrations Projections { get; } = new();

    public IServiceCollection Services { get; } = new ServiceCollection();

    public IPluginBuilder AddBehavior<TBehavior>()
        where TBehavior : class, ICommandBehavior => Add(model => model.AddBehavior(typeof(TBehavior)));

    public IPluginBuilder AddProjection<TProjection, TDocument>()
        where TProjection : class, IDocumentProjection<TDocument>
        where TDocument : class
    {
        Projections.AddDocuments<TProjection, TDocument>();
        ReadModelRegistration.Add<TDocument>(Services);
        return this;
    }

    public IPluginBuilder AddReaction<TReaction>()
        where TReaction : class, IReaction
    {
        Projections.AddReaction<TReaction>();
        return this;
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
        where TEvent : notnull => Add(model => model.AddEvent(typeof(TEvent)));

    public IPluginBuilder AddUpcast<TOld, TNew>(Func<TOld, TNew> upcast)
        where TOld : class
        where TNew : class => Add(BookModelBuilder.Upcast(upcast));

    public IPluginBuilder Ignore(string eventType)
    {
        ArgumentException.ThrowIfNullOrEmpty(eventType);
        return Add(model => model.Ignore(eventType));
    }

    private PluginRegistrations Add(Action<BookModelBuilder> registration)
    {
        All.Add(registration);
        return this;
    }
}
