using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Plugins;

/// <summary>The plugins of a book: in one process, or on silos, which have to agree on them.</summary>
/// <param name="folder">Has a folder for each plugin.</param>
/// <param name="options">How they are loaded.</param>
internal sealed class PluginHost(string folder, PluginOptions options) : IPlugins, IBookExtension
{
    private PluginSurroundings? _host;
    private ServingPlugins? _plugins;
    private PluginAgreement? _agreement;

    public IReadOnlyList<PluginStatus> List =>
        _plugins is null ? [] : [.. _plugins.Now.Loaded.OrderBy(plugin => plugin.Package.Name, StringComparer.Ordinal).Select(StatusOf)];

    public IEnumerable<KeyValuePair<string, string>> Quarantined =>
        List.SelectMany(plugin =>
            plugin.Quarantined.Select(each => KeyValuePair.Create($"command {each.Key} of plugin {plugin.Name}", each.Value)));

    private ServingPlugins Plugins => _plugins ?? throw new DaybookException(ErrorCode.Closed, "The book of these plugins is not open.");

    /// <summary>Loads all plugins in the folder. Silos ask each other first, see <see cref="AgreeAsync"/>.</summary>
    public BookModel Begin(DaybookBuilder builder, IServiceProvider? services, ILoggerFactory logging, bool isAlone)
    {
        if (_host is not null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A builder with {nameof(PluginExtensions.AddPlugins)} opens one book; make another builder for the next.");
        options.Validate();
        if (!Directory.Exists(folder) && isAlone)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The folder of plugins '{folder}' does not exist.");
        var host = new PluginSurroundings(builder, services, logging, options);
        var plugins = new ServingPlugins(host);
        var model = plugins.Begin(isAlone ? PluginPackage.AllIn(folder, options) : []);
        (_host, _plugins, _agreement) = (host, plugins, isAlone ? null : new PluginAgreement(folder, plugins, host));
        return model;
    }

    public void Attach(Book book, Scheduler scheduler, TimeProvider time)
    {
        (_host!.Book, _host.Time, book.Extension) = (book, time, this);
        Plugins.Start();
    }

    public ValueTask AgreeAsync(StoredBook storage, bool considers, CancellationToken cancellationToken) =>
        _agreement?.AgreeAsync(storage, considers, cancellationToken) ?? default;

    public async ValueTask<PluginStatus> LoadAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (Path.GetFileName(name) != name || name is "." or "..")
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"'{name}' is no name of a plugin: it leads out of the folder of plugins.");
        var package = PluginPackage.Read(Path.Combine(folder, name), options);
        if (_agreement is not null)
            await _agreement.LoadAsync(package, cancellationToken).ConfigureAwait(false);
        else
            await UseAsync(_ => package, cancellationToken).ConfigureAwait(false);
        return StatusOf(Plugins.Now[name]);
    }

    public async ValueTask<PluginStatus> RollBackAsync(string name, CancellationToken cancellationToken = default)
    {
        if (_agreement is not null)
            await _agreement.RollBackAsync(name, cancellationToken).ConfigureAwait(false);
        else
            await UseAsync(plugins => plugins.PreviousOf(name), cancellationToken).ConfigureAwait(false);
        return StatusOf(Plugins.Now[name]);
    }

    public ValueTask RemoveAsync(string name, CancellationToken cancellationToken = default) => _agreement is not null
        ? _agreement.RemoveAsync(name, cancellationToken)
        : Plugins.ChangeAsync(plugins => new(plugins.Without(name)), cancellationToken);

    public ValueTask DisposeAsync() => _plugins?.DisposeAsync() ?? default;

    public void Release(string name)
    {
        foreach (var handler in Plugins.Now[name].Handlers)
            handler.Release();
    }

    private ValueTask UseAsync(Func<PluginSet, PluginPackage> package, CancellationToken cancellationToken) =>
        Plugins.ChangeAsync(plugins => new(plugins.With(new LoadedPlugin(package(plugins), _host!))), cancellationToken);

    private PluginStatus StatusOf(LoadedPlugin plugin)
    {
        var (name, handlers) = (plugin.Package.Name, plugin.Handlers);
        return new PluginStatus(
            name, plugin.Package.Manifest.Version, [.. handlers.Select(handler => handler.Command).Order(StringComparer.Ordinal)],
            handlers.Where(handler => handler.Quarantine is not null)
                .ToDictionary(handler => handler.Command, handler => handler.Quarantine!),
            _agreement is null ? Plugins.Now.Previous.GetValueOrDefault(name)?.Manifest.Version
                : _agreement.Last.Find(name)?.Previous?.Version,
            Plugins.IsLeaving(name), plugin.Package.Manifest.Capabilities ?? []);
    }
}
