namespace Daybook.Plugins;

/// <summary>The files of one version of a plugin, in memory: its folder may change at any time, and an earlier version can come
/// back.</summary>
/// <param name="Folder">Where they were read, for messages.</param>
/// <param name="Manifest">What it states about itself.</param>
/// <param name="All">All files of its folder, by their paths in it.</param>
internal sealed record PluginPackage(string Folder, PluginManifest Manifest, IReadOnlyDictionary<string, byte[]> All)
{
    /// <summary>Its assemblies and their symbols by name.</summary>
    public IReadOnlyDictionary<string, byte[]> Files { get; } =
        All.Where(file => IsCode(file.Key)).ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The ledger where silos found it; null for one that comes of a folder.</summary>
    public long? Ledger { get; init; }

    public string Name => Manifest.Name;

    /// <summary>Reads a folder once: what is loaded are the bytes that were checked.</summary>
    /// <exception cref="DaybookException">It is refused; the message names the folder and the reason.</exception>
    public static PluginPackage Read(string folder, PluginOptions options)
    {
        if (!File.Exists(Path.Combine(folder, PluginManifest.FileName)))
            throw Refused(folder, $"it has no {PluginManifest.FileName}");
        try
        {
            return Of(folder, FilesIn(folder), options);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused(folder, e.Message, e);
        }
    }

    /// <summary>Reads all plugins in a folder.</summary>
    /// <exception cref="DaybookException">One is refused; the message names its folder and the reason.</exception>
    public static IEnumerable<PluginPackage> AllIn(string folder, PluginOptions options) =>
        Directory.EnumerateDirectories(folder).Where(plugin => Path.GetFileName(plugin) != "__MACOSX") // part of a zip file from macOS
            .Order(StringComparer.Ordinal).Select(plugin => Read(plugin, options));

    /// <summary>Checks the files of a plugin.</summary>
    /// <param name="folder">Where they come from; it ends with the name of the plugin.</param>
    /// <param name="files">All files by their paths.</param>
    /// <param name="options">What the host demands.</param>
    /// <exception cref="DaybookException">It is refused; the message names the folder and the reason.</exception>
    public static PluginPackage Of(string folder, IReadOnlyDictionary<string, byte[]> files, PluginOptions options)
    {
        try
        {
            if (options.PublicKeys.Count > 0)
                PluginSignature.Check(folder, files, options.PublicKeys);
            CheckNames(folder, files);
            var manifest = PluginManifest.Read(files[PluginManifest.FileName]);
            Check(manifest, folder);
            var package = new PluginPackage(folder, manifest, files);
            return package.Files.ContainsKey(manifest.Assembly)
                ? package
                : throw Refused(folder, $"its assembly '{manifest.Assembly}' does not exist");
        }
        catch (DaybookException e) when (e.InnerException is not null)
        {
            throw Refused(folder, e.Message, e);
        }
    }

    /// <summary>All files in a folder and below, by their paths in it. Those that Finder and Explorer add would break the signature, so
    /// they are left out unless it covers them.</summary>
    public static SortedDictionary<string, byte[]> FilesIn(string folder)
    {
        var list = Path.Combine(folder, PluginSignature.ListName);
        var signed = File.Exists(list) ? File.ReadAllLines(list) : [];
        var files = from file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
                    let name = Path.GetRelativePath(folder, file).Replace(Path.DirectorySeparatorChar, '/')
                    where !IsOfFileManager(name) || PluginSignature.Lists(signed, name)
                    select (name, File.ReadAllBytes(file));
        return new(files.ToDictionary(), StringComparer.Ordinal);
    }

    /// <summary>The error for a plugin that cannot be used.</summary>
    public static DaybookException Refused(string folder, string why, Exception? cause = null) =>
        new(ErrorCode.InvalidArgument, $"The plugin in '{folder}' cannot be loaded: {why.TrimEnd('.')}.", cause);

    private static bool IsCode(string file) => Path.GetExtension(file).ToUpperInvariant() is ".DLL" or ".PDB";

    private static bool IsOfFileManager(string file) =>
        Path.GetFileName(file) is ".DS_Store" or "Thumbs.db" or "desktop.ini" or ['.', '_', ..];

    /// <summary>A plugin must mean the same on file systems that ignore case and on those that do not.</summary>
    private static void CheckNames(string folder, IReadOnlyDictionary<string, byte[]> files)
    {
        if (!files.ContainsKey(PluginManifest.FileName))
            throw Refused(folder, $"it has no {PluginManifest.FileName}; that name must be in lower case");
        var names = files.Keys.Where(IsCode).GroupBy(name => name, StringComparer.OrdinalIgnoreCase);
        if (names.FirstOrDefault(same => same.Count() > 1) is { } twins)
            throw Refused(folder, $"the names '{string.Join("' and '", twins)}' differ only in case; keep one of the files");
    }

    private static void Check(PluginManifest manifest, string folder)
    {
        if (manifest.Name != Path.GetFileName(folder))
            throw Refused(folder, $"its manifest calls it '{manifest.Name}'; give the folder the same name");
        if (Path.GetFileName(manifest.Assembly) != manifest.Assembly
            || !manifest.Assembly.EndsWith(".dll", StringComparison.OrdinalIgnoreCase))
            throw Refused(folder, $"its assembly '{manifest.Assembly}' is not a .dll in its folder");
        if (HostVersion.ReasonToRefuse(manifest.Daybook.Value) is { } reason)
            throw Refused(folder, reason);
    }
}
