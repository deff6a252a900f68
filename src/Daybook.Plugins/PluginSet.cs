namespace Daybook.Plugins;

/// <summary>Operations on the list of plugins that a book uses together. None of them changes its argument.</summary>
internal static class PluginSet
{
    public static LoadedPlugin? Find(this IReadOnlyList<LoadedPlugin> plugins, string name) =>
        plugins.FirstOrDefault(plugin => plugin.Name == name);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such plugin.</exception>
    public static LoadedPlugin Get(this IReadOnlyList<LoadedPlugin> plugins, string name) =>
        plugins.Find(name) ?? throw new DaybookException(ErrorCode.InvalidArgument, $"No plugin '{name}' is loaded.");

    /// <summary>Loads a package in place of its other version. It comes last, so it is the one that is refused in a conflict.</summary>
    public static IReadOnlyList<LoadedPlugin> With(this IReadOnlyList<LoadedPlugin> plugins, PluginPackage package, PluginHost host) =>
    [
        .. plugins.Where(other => other.Name != package.Name),
        new LoadedPlugin(package, host) { Previous = plugins.Find(package.Name)?.Package },
    ];

    /// <inheritdoc cref="Get"/>
    public static IReadOnlyList<LoadedPlugin> Without(this IReadOnlyList<LoadedPlugin> plugins, string name) =>
        [.. plugins.Except([plugins.Get(name)])];

    /// <summary>Checks that everything a plugin requires is loaded. A cycle is refused, as it could never be upgraded or removed.</summary>
    /// <param name="plugins">The plugins.</param>
    /// <param name="plugin">One of them.</param>
    /// <param name="path">The names of the plugins that lead to it, followed by its own.</param>
    public static void CheckRequired(this IReadOnlyList<LoadedPlugin> plugins, LoadedPlugin plugin, string[] path)
    {
        foreach (var name in plugin.Package.Manifest.Requires ?? [])
        {
            if (path.Contains(name))
                throw plugin.Refusal($"the plugins have a circular dependency: {string.Join(" → ", path)} → {name}");
            var required = plugins.Find(name) ?? throw plugin.Refusal($"it requires the plugin '{name}', which is not loaded");
            plugins.CheckRequired(required, [.. path, name]);
        }
    }
}
