using Daybook.Core.Log;

namespace Daybook.Plugins;

/// <summary>The plugins of a book: in one process, or on silos, which have to agree on them.</summary>
/// <param name="builder">The builder of the book.</param>
/// <param name="folder">Has a folder for each plugin.</param>
/// <param name="options">How they are loaded.</param>
internal sealed class PluginHost(DaybookBuilder builder, string folder, PluginOptions options) : ModuleHost<LoadedPlugin>(builder), IPlugins
{
    private PluginAgreement? _agreement;

    public PluginOptions Options => options;

    public IReadOnlyList<PluginStatus> List => [.. Modules.OrderBy(plugin => plugin.Name, StringComparer.Ordinal).Select(StatusOf)];

    public override ValueTask AgreeAsync(StoredBook storage, bool considers, CancellationToken cancellationToken) =>
        _agreement?.AgreeAsync(storage, considers, cancellationToken) ?? default;

    public override ValueTask CheckAgreedAsync(StoredBook storage, CancellationToken cancellationToken) =>
        _agreement?.CheckAsync(storage, cancellationToken) ?? default;

    public async ValueTask<PluginStatus> LoadAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (Path.GetFileName(name) != name || name is "." or "..")
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"'{name}' is not a valid plugin name: it points outside the plugin folder.");
        var package = PluginPackage.Read(Path.Combine(folder, name), options);
        if (_agreement is not null)
            await _agreement.LoadAsync(package, cancellationToken).ConfigureAwait(false);
        else
            await ChangeAsync(plugins => new(plugins.With(package, this)), cancellationToken).ConfigureAwait(false);
        return StatusOf(Modules.Get(name));
    }

    public async ValueTask<PluginStatus> RollBackAsync(string name, CancellationToken cancellationToken = default)
    {
        if (_agreement is not null)
            await _agreement.RollBackAsync(name, cancellationToken).ConfigureAwait(false);
        else
            await ChangeAsync(plugins => new(plugins.With(PreviousOf(plugins.Get(name)), this)), cancellationToken).ConfigureAwait(false);
        return StatusOf(Modules.Get(name));
    }

    public ValueTask RemoveAsync(string name, CancellationToken cancellationToken = default) =>
        _agreement?.RemoveAsync(name, cancellationToken) ?? ChangeAsync(plugins => new(plugins.Without(name)), cancellationToken);

    public void Release(string name) => (HasBegun ? Modules : throw NotOpen()).Get(name).ReleaseQuarantine();

    /// <summary>Loads all plugins in the folder. Silos start with none, and load those that they agree on.</summary>
    protected override IReadOnlyList<LoadedPlugin> LoadFirst(bool isAlone)
    {
        options.Validate();
        _agreement = isAlone ? null : new PluginAgreement(folder, this);
        if (!isAlone)
            return [];
        return Directory.Exists(folder)
            ? [.. PluginPackage.AllIn(folder, options).Select(package => new LoadedPlugin(package, this))]
            : throw new DaybookException(ErrorCode.InvalidArgument, $"The plugin folder '{folder}' does not exist.");
    }

    protected override void Validate(IReadOnlyList<LoadedPlugin> modules)
    {
        foreach (var plugin in modules)
            modules.CheckRequired(plugin, [plugin.Name]);
    }

    private static PluginPackage PreviousOf(LoadedPlugin plugin) => plugin.Previous ?? throw new DaybookException(ErrorCode.InvalidArgument,
        $"The plugin '{plugin.Name}' has no previous version to roll back to: only one was loaded since the book was opened.");

    private PluginStatus StatusOf(LoadedPlugin plugin) => new(
        plugin.Name, plugin.Package.Manifest.Version, [.. plugin.Commands.Order(StringComparer.Ordinal)], plugin.Quarantined,
        _agreement is null ? plugin.Previous?.Manifest.Version : _agreement.Last.Find(plugin.Name)?.Previous?.Version,
        IsUnloading(plugin.Name), plugin.Package.Manifest.Capabilities ?? []);
}
