using Daybook.Core.Model;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Plugins;

/// <summary>The plugins that serve in this process. One change comes after the other; a change that is refused changes nothing.</summary>
/// <param name="host">What they find here.</param>
internal sealed class ServingPlugins(PluginSurroundings host) : IAsyncDisposable
{
    private readonly Departures _departures = new();
    private readonly AsyncLock _changing = new(host.Builder.Scheduler);
    private volatile PluginSet _now = PluginSet.Empty;

    public PluginSet Now => _now;

    /// <summary>Whether a version of a plugin is still in memory that was replaced.</summary>
    public bool IsLeaving(string name) => _departures.IsUnderWay(name);

    /// <summary>Makes the model that a book begins with.</summary>
    public BookModel Begin(IEnumerable<PluginPackage> packages)
    {
        var first = packages.Aggregate(_now, (plugins, package) => plugins.With(new LoadedPlugin(package, host)));
        var model = first.Model(host.Builder);
        _now = first;
        return model;
    }

    /// <summary>Starts those that the book begins with.</summary>
    public void Start()
    {
        foreach (var plugin in _now.Loaded)
            plugin.Make(host.Book.Model);
        Note(_now, host.Book.Model);
        foreach (var plugin in _now.Loaded)
            plugin.Start();
    }

    /// <summary>Changes what serves.</summary>
    /// <param name="change">Makes the next set of the present one.</param>
    /// <param name="cancellationToken">Stops waiting for other changes.</param>
    public async ValueTask ChangeAsync(Func<PluginSet, ValueTask<PluginSet>> change, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var next = await change(_now).ConfigureAwait(false);
        if (next == _now)
            return;
        var (added, replaced) = (next.Loaded.Except(_now.Loaded).ToArray(), _now.Loaded.Except(next.Loaded).ToArray());
        var model = await MadeAsync(next, added, recordsShapes: true, cancellationToken).ConfigureAwait(false);
        Note(next, model);
        _now = next;
        host.Book.Adopt(model);
        foreach (var plugin in replaced)
        {
            await plugin.StopAsync().ConfigureAwait(false);
            _departures.Add(plugin, host);
        }
        foreach (var plugin in added)
            plugin.Start();
    }

    /// <summary>Finds out whether other plugins could serve.</summary>
    /// <exception cref="DaybookException">They could not; the message has the reason.</exception>
    public async ValueTask TryAsync(Func<PluginSet, ValueTask<PluginSet>> change, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var next = await change(_now).ConfigureAwait(false);
        var added = next.Loaded.Except(_now.Loaded).ToArray();
        await MadeAsync(next, added, recordsShapes: false, cancellationToken).ConfigureAwait(false);
        foreach (var plugin in added)
            await plugin.DiscardAsync().ConfigureAwait(false);
    }

    /// <summary>Ends the services of all plugins, when the book is closed.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var plugin in _now.Loaded)
            await plugin.Services.DisposeAsync().ConfigureAwait(false);
        await _departures.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Makes all that may fail.</summary>
    private async ValueTask<BookModel> MadeAsync(
        PluginSet next, IReadOnlyList<LoadedPlugin> added, bool recordsShapes, CancellationToken cancellationToken)
    {
        try
        {
            var model = next.Model(host.Builder);
            foreach (var plugin in added)
                plugin.Make(model);
            await host.Book.Storage.TriedAsync(cancellationToken).ConfigureAwait(false);
            if (host.Book.Storage.Value is { } storage) // else the model is checked when the store opens
                await new ShapeCheck(storage, model.Shapes) { IsWriting = true, SendsCommands = !host.Book.Beginning.IsWhole }
                    .AdmitAsync(host.Logging.CreateLogger<Book>(), recordsShapes, cancellationToken).ConfigureAwait(false);
            return model;
        }
        catch
        {
            foreach (var plugin in added)
                await plugin.DiscardAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static void Note(PluginSet plugins, BookModel model)
    {
        foreach (var plugin in plugins.Loaded)
            plugin.Models.Add(new(model));
    }
}
