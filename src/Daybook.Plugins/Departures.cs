using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Scheduling;

namespace Daybook.Plugins;

/// <summary>
/// Sees replaced plugins out of memory. Their services are disposed when the last command has left them. A command that was under way
/// during the change leaves states and events of the old version behind; it has the partitions forget them until nothing is left, ever more
/// rarely.
/// </summary>
internal sealed class Departures : IAsyncDisposable
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromSeconds(0.1), TimeSpan.FromMinutes(1));
    private readonly Lock _lock = new();
    private readonly List<Departure> _leaving = [];
    private bool _isRunning;

    /// <summary>Whether a version of a plugin is still in memory that was replaced.</summary>
    public bool IsUnderWay(string plugin)
    {
        lock (_lock)
            return _leaving.Exists(leaving => leaving.Plugin == plugin && leaving.Context.IsAlive);
    }

    /// <summary>Sees one out.</summary>
    /// <param name="plugin">A plugin that serves no more.</param>
    /// <param name="host">Where it was.</param>
    public void Add(LoadedPlugin plugin, PluginSurroundings host)
    {
        lock (_lock)
        {
            _leaving.Add(new Departure(plugin.Package.Name, plugin.Unload(), plugin.Models) { Services = plugin.Services });
            if (_isRunning)
                return;
            _isRunning = true;
        }
        _ = RunAsync(host);
    }

    /// <summary>Ends what is left when the book is closed.</summary>
    public ValueTask DisposeAsync() => EndServicesAsync(_ => true);

    private async Task RunAsync(PluginSurroundings host)
    {
        for (var round = 1; IsAnyLeft(); round++)
        {
            await host.Builder.Scheduler.DelayAsync(s_backoff.After(round), host.Time, host.Book.Closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (host.Book.Closing.IsCancellationRequested)
                return;
            await EndServicesAsync(leaving => !leaving.IsInUse).ConfigureAwait(false);
            host.Book.Adopt(null);
            JsonEventSerializer.ForgetUnusedTypes();
        }
    }

    private async ValueTask EndServicesAsync(Func<Departure, bool> which)
    {
        Departure[] unused;
        lock (_lock)
            unused = [.. _leaving.Where(which)];
        foreach (var leaving in unused)
        {
            if (leaving.Services is { } services)
                await services.DisposeAsync().ConfigureAwait(false);
            leaving.Services = null;
        }
    }

    private bool IsAnyLeft()
    {
        lock (_lock)
        {
            _leaving.RemoveAll(leaving => !leaving.Context.IsAlive);
            return _isRunning = _leaving.Count > 0;
        }
    }

    /// <summary>A plugin on its way out.</summary>
    private sealed class Departure(string plugin, WeakReference context, IReadOnlyList<WeakReference<BookModel>> models)
    {
        public string Plugin => plugin;

        public WeakReference Context => context;

        /// <summary>What its commands may still use; keeps it in memory until then.</summary>
        public PluginServices? Services { get; set; }

        /// <summary>Whether a command is under way that began while it served. It holds its model in memory.</summary>
        public bool IsInUse => models.Any(weak => weak.TryGetTarget(out var model) && model.CommandsUnderWay > 0);
    }
}
