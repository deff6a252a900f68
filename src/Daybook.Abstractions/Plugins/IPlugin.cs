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

/// <summary>Collects a plugin's registrations. They are validated together with the rest of the book before any takes effect.</summary>
public interface IPluginBuilder
{
    /// <summary>
    /// The plugin's dependency injection services. They are injected into its command middleware (behaviors), <c>IPrepare</c> classes,
    /// projections and reactions.
    /// </summary>
    /// <remarks>
    /// From the host they get <see cref="IDaybook"/>, <c>ILogger&lt;T&gt;</c> and <see cref="TimeProvider"/>, the read models of this
    /// plugin, and what the host shares with plugins. They are disposed when the plugin is replaced.
    /// </remarks>
    IServiceCollection Services { get; }

    /// <summary>
    /// Registers all event types, handlers and <c>IPrepare</c> classes in the assembly that contains <typeparamref name="T"/>.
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

    /// <summary>Adds a reaction, which runs a side effect for events. It sees the same events as the plugin's projections.</summary>
    IPluginBuilder AddReaction<TReaction>()
        where TReaction : class, IReaction;

    /// <summary>Registers an aggregate that is not a parameter of any handler, so that it can be read.</summary>
    IPluginBuilder AddAggregate<TState>()
        where TState : class;

    /// <summary>Registers an event type that has no <c>Create</c> or <c>Apply</c> method.</summary>
    IPluginBuilder AddEvent<TEvent>()
        where TEvent : notnull;

    /// <summary>
    /// Registers a conversion (upcast) from an old event type to a new one, applied when stored events are read. Upcasts can be chained.
    /// </summary>
    IPluginBuilder AddUpcast<TOld, TNew>(Func<TOld, TNew> upcast)
        where TOld : class
        where TNew : class;

    /// <summary>Makes states, projections and reactions skip stored events of a type that was removed from the plugin.</summary>
    /// <remarks>Reading a stream still returns these events.</remarks>
    /// <param name="eventType">The stored name: what <see cref="EventTypeAttribute"/> had.
    /// The plugin is refused if a registered type has it.</param>
    IPluginBuilder Ignore(string eventType);
}
