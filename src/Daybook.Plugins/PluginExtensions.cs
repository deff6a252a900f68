using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Plugins;

/// <summary>Adds plugins to a book.</summary>
public static class PluginExtensions
{
    /// <summary>
    /// Adds the handlers of all plugins in a folder. Each plugin is a subfolder with a <c>plugin.json</c>, and is loaded when the book
    /// opens. To replace plugins at run time, inject <see cref="IPlugins"/> or call <see cref="GetPlugins"/>.
    /// </summary>
    /// <remarks>
    /// An invalid plugin prevents the book from opening, and the error names the folder and the reason. A silo runs the plugins that the
    /// cluster has agreed on, and reads its own folder for <see cref="IPlugins.LoadAsync"/>. Plugins run with the full rights of the
    /// process, so load only code that you trust.
    /// </remarks>
    /// <param name="book">The book.</param>
    /// <param name="folder">The folder of plugins.</param>
    /// <param name="configure">Sets options.</param>
    [RequiresUnreferencedCode("Plugins are code that is loaded while the program runs, and use members that a trimmed program has lost.")]
    [RequiresDynamicCode("Plugins are code that is loaded while the program runs, and use members that a trimmed program has lost.")]
    public static DaybookBuilder AddPlugins(this DaybookBuilder book, string folder, Action<PluginOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentException.ThrowIfNullOrEmpty(folder);
        var plugins = new PluginHost(book, Path.GetFullPath(folder), new PluginOptions());
        configure?.Invoke(plugins.Options);
        if (!plugins.TryInstall())
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"{nameof(AddPlugins)} was called twice on one book; put all plugins into one folder.");
        book.Setup.AddServices((services, key) => services.AddKeyedSingleton<IPlugins>(key, plugins));
        return book;
    }

    /// <summary>Returns the book's plugin manager, for programs that do not use dependency injection.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it was opened without
    /// <see cref="AddPlugins"/>.</exception>
    public static IPlugins GetPlugins(this Book book)
    {
        ArgumentNullException.ThrowIfNull(book);
        return PluginHost.Of(book) as IPlugins
            ?? throw new DaybookException(
                ErrorCode.InvalidArgument, $"The book has no plugins; add them with {nameof(AddPlugins)} before it is opened.");
    }
}
