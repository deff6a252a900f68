namespace Daybook.Plugins;

/// <summary>Further registrations of a plugin.</summary>
public static class PluginBuilderExtensions
{
    /// <summary>
    /// Registers a conversion (upcast) from an old event type to a new one that also reads the event's stream, version and metadata.
    /// </summary>
    /// <remarks>For an event that tags put into several streams, the stream is the first of them, and the version is 0.</remarks>
    /// <exception cref="DaybookException">The builder is not one that Daybook has passed to the plugin.</exception>
    public static IPluginBuilder AddUpcast<TOld, TNew>(this IPluginBuilder book, Func<TOld, EventContext, TNew> upcast)
        where TOld : class
        where TNew : class
    {
        ArgumentNullException.ThrowIfNull(book);
        return (book as IContextUpcasts ?? throw NotForwarded.By(book)).Add(upcast);
    }
}

/// <summary>Apart from <see cref="IPluginBuilder"/>, where an overload could make existing calls ambiguous.</summary>
internal interface IContextUpcasts
{
    IPluginBuilder Add<TOld, TNew>(Func<TOld, EventContext, TNew> upcast)
        where TOld : class
        where TNew : class;
}
