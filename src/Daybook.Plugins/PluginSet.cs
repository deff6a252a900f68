using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook.Plugins;

/// <summary>The plugins that a book uses together; never changes.</summary>
/// <param name="Loaded">The plugins, the one that came last at the end: it is refused where two do not fit.</param>
/// <param name="Previous">Earlier versions, to go back to.</param>
internal sealed record PluginSet(IReadOnlyList<LoadedPlugin> Loaded, IReadOnlyDictionary<string, PluginPackage> Previous)
{
    public static PluginSet Empty { get; } = new([], new Dictionary<string, PluginPackage>());

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is none.</exception>
    public LoadedPlugin this[string name] =>
        Find(name) ?? throw new DaybookException(ErrorCode.InvalidArgument, $"No plugin '{name}' is loaded.");

    public LoadedPlugin? Find(string name) => Loaded.FirstOrDefault(plugin => plugin.Package.Name == name);

    /// <summary>The set with a plugin in place of its other version.</summary>
    public PluginSet With(LoadedPlugin plugin)
    {
        var name = plugin.Package.Name;
        var previous = new Dictionary<string, PluginPackage>(Previous);
        if (Find(name) is { } old)
            previous[name] = old.Package;
        return new PluginSet([.. Loaded.Where(other => other.Package.Name != name), plugin], previous);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such plugin.</exception>
    public PluginSet Without(string name)
    {
        var gone = this[name];
        return new PluginSet([.. Loaded.Where(other => other != gone)], Previous.Where(other => other.Key != name).ToDictionary());
    }

    /// <summary>What served before the present version of a plugin.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such plugin, or no other
    /// version.</exception>
    public PluginPackage PreviousOf(string name)
    {
        _ = this[name];
        return Previous.GetValueOrDefault(name) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"The plugin '{name}' has served in one version only since the book was opened, so there is none to go back to.");
    }

    /// <summary>Makes the model of the program's own registrations and those of the plugins.</summary>
    /// <exception cref="DaybookException">A plugin is refused; the message names its folder and the reason.</exception>
    public BookModel Model(DaybookBuilder program)
    {
        foreach (var plugin in Loaded)
            CheckRequired(plugin.Package, []);
        var model = ModelFactory.Build(
            [.. program.Registrations, .. Loaded.Select(plugin => (Action<BookModelBuilder>)plugin.Register)]);
        var names = model.Commands.GroupBy(command => CommandNames.FullNameOf(command.CommandType));
        if (names.FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw PluginPackage.Refused(
                Loaded[^1].Package.Folder, $"it handles the command '{twice.Key}', which the program or another plugin handles already");
        var projections = program.Projections.Names.Select(own => own.Name).Concat(Loaded.SelectMany(plugin => plugin.Projections));
        if (projections.GroupBy(name => name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1) is { } shared)
            throw PluginPackage.Refused(
                Loaded[^1].Package.Folder, $"the program or another plugin has a projection '{shared.Key}' already");
        return model;
    }

    /// <summary>Follows what plugins require. A circle could never be upgraded or removed.</summary>
    private void CheckRequired(PluginPackage package, List<string> path)
    {
        path.Add(package.Name);
        foreach (var name in package.Manifest.Requires ?? [])
        {
            if (path.Contains(name))
                throw PluginPackage.Refused(
                    package.Folder, $"plugins require each other in a circle: {string.Join(" → ", path)} → {name}");
            CheckRequired((Find(name)
                ?? throw PluginPackage.Refused(package.Folder, $"it requires the plugin '{name}', which is not loaded")).Package, path);
        }
        path.RemoveAt(path.Count - 1);
    }
}
