using System.Reflection;
using System.Runtime.Loader;

namespace Daybook.Plugins;

/// <summary>Loads the assemblies of one version of a plugin. From the host it gets .NET and what is shared, and nothing else.</summary>
internal sealed class PluginContext(PluginPackage package, ISet<string> shared)
    : AssemblyLoadContext($"{package.Name} {package.Manifest.Version}", isCollectible: true)
{
    /// <summary>Loads the plugin's assembly and all that it needs, so that nothing is found missing later.</summary>
    /// <exception cref="BadImageFormatException">A file is no .NET assembly.</exception>
    /// <exception cref="DaybookException">An assembly is missing, or the host's is too old or too new.</exception>
    public Assembly LoadMain()
    {
        var main = Load(package.Manifest.Assembly);
        var loaded = new Dictionary<Assembly, string> { [main] = package.Manifest.Assembly };
        var open = new Stack<Assembly>([main]);
        while (open.TryPop(out var assembly))
        {
            foreach (var needed in assembly.GetReferencedAssemblies())
            {
                CheckIsThere(needed.Name!);
                if (HostVersion.ReasonToRefuse(needed) is { } reason)
                    throw new DaybookException(ErrorCode.InvalidArgument, reason);
                if (IsOwn(needed.Name!) && LoadFromAssemblyName(needed) is var next && loaded.TryAdd(next, needed.Name + ".dll"))
                    open.Push(next);
            }
        }
        CheckApi(loaded);
        return main;
    }

    /// <returns>Null for what the host has.</returns>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        CheckIsThere(assemblyName.Name!);
        return IsOwn(assemblyName.Name!) ? Load(assemblyName.Name + ".dll") : null;
    }

    private bool IsOwn(string name) => !shared.Contains(name) && package.Files.ContainsKey(name + ".dll");

    private void CheckIsThere(string name)
    {
        if (!shared.Contains(name) && !IsOwn(name) && !RuntimeAssemblies.Contain(name))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"the assembly '{name}' is missing; add it to the plugin's folder, or list it in " +
                $"{nameof(PluginOptions)}.{nameof(PluginOptions.SharedAssemblies)}");
    }

    private void CheckApi(Dictionary<Assembly, string> files)
    {
        var removed = files.SelectMany(each => RemovedApi.UsedBy(each.Key.ManifestModule, package.Files[each.Value]))
            .Distinct().Order(StringComparer.OrdinalIgnoreCase).ToList();
        if (removed.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"it uses what Daybook {HostVersion.Value.ToString(3)} no longer has: {string.Join(", ", removed)}. Compile it against " +
                "this version; the changelog lists the replacements. On silos and replicas, which run the plugins that the book has " +
                "recorded, then stop all nodes and run 'daybook plugins record replace FOLDER'");
    }

    private Assembly Load(string file)
    {
        using var assembly = new MemoryStream(package.Files[file], writable: false);
        using var symbols = package.Files.TryGetValue(Path.ChangeExtension(file, ".pdb"), out var bytes)
            ? new MemoryStream(bytes, writable: false) : null;
        return LoadFromStream(assembly, symbols);
    }
}
