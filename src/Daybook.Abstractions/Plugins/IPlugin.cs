using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Plugins;

/// <summary>
/// A plugin's entry point, named in its manifest. It is created with its parameterless constructor when the plugin loads.
/// </summary>
public interface IPlugin
{
    /// <summary>Registers what the plugin adds to the book. If it throws, the plugin is rejected.</summary>
    void Register(IPluginBuilder book);
}

/// <summary>
/// Registers a plugin's handlers, events, projections and services. Daybook validates them together with the application's before any takes
/// effect.
/// </summary>
public interface IPluginBuilder
{
    /// <summary>
    /// The plugin's own dependency injection services. Add the services that its classes, such as projections and command middleware, need.
    /// </summary>
    /// <remarks>
    /// They are injected into behaviors, <c>IPrepare</c> classes, projections and reactions. From the host they get <see cref="IDaybook"/>,
    /// <c>ILogger&lt;T&gt;</c> and <see cref="TimeProvider"/>, the read models of this plugin, and what the host shares with plugins. They
    /// are disposed when the plugin is replaced.
    /// </remarks>
    IServiceCollection Services { get; }

    /// <summary>
    /// Registers all event types and command handlers in the assembly that contains <typeparamref name="T"/>. It also registers the
    /// <c>IPrepare</c> classes, which fetch data before a handler runs.
    /// </summary>
    IPluginBuilder AddHandlersFrom<T>();

    /// <summary>Adds the handlers of one class: public static methods named <c>Handle</c> that return a <see cref="Decision"/>.</summary>
    IPluginBuilder AddHandlers(Type handlers);

    /// <summary>
    /// Adds middleware (a behavior) that runs around every command, not only this plugin's. Behaviors run in registration order; the first
    /// is outermost.
    /// </summary>
    IPluginBuilder AddBehavior<TBehavior>()
        where TBehavior : class, ICommandBehavior;

    /// <summary>Adds a projection, which builds a read model from events.</summary>
    /// <remarks>
    /// The read model is stored in the book's sink, and continues from where the plugin's previous version stopped. The projection sees the
    /// events that the program or this plugin has registered. For any other event, the body is its <see cref="RecordedEvent"/>.
    /// </remarks>
    IPluginBuilder AddProjection<TProjection, TDocument>()
        where TProjection : class, IDocumentProjection<TDocument>
        where TDocument : class;

    /// <summary>Adds a reaction: a class that runs a side effect, such as sending an email, after an event is stored.</summary>
    /// <remarks>It sees the same events as the plugin's projections.</remarks>
    IPluginBuilder AddReaction<TReaction>()
        where TReaction : class, IReaction;

    /// <summary>
    /// Registers an aggregate type so that its state can be read. You need this only if no command handler takes the type as a parameter.
    /// </summary>
    IPluginBuilder AddAggregate<TState>()
        where TState : class;

    /// <summary>
    /// Registers an event type. You need this only if no aggregate has a <c>Create</c> or <c>Apply</c> method for the event.
    /// </summary>
    IPluginBuilder AddEvent<TEvent>()
        where TEvent : notnull;

    /// <summary>
    /// Registers a conversion (upcast) from an old event type to a new one, applied when stored events are read. Upcasts can be chained.
    /// </summary>
    IPluginBuilder AddUpcast<TOld, TNew>(Func<TOld, TNew> upcast)
        where TOld : class
        where TNew : class;

    /// <summary>
    /// Makes aggregates, projections and reactions skip stored events with this type name. Use it after you remove an event class from the
    /// plugin.
    /// </summary>
    /// <remarks>Reading a stream still returns these events.</remarks>
    /// <param name="eventType">The stored name: what <see cref="EventTypeAttribute"/> had.
    /// The plugin is refused if a registered type has it.</param>
    IPluginBuilder Ignore(string eventType);
}
