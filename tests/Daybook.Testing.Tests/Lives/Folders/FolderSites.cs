using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Files;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Opens the embedded stores of a life, and closes them at its end. They have threads; see <see cref="Blocking"/>.</summary>
internal sealed class FolderSites(IFileSystem files) : IAsyncDisposable
{
    private static readonly EmbeddedLedgerStoreOptions s_options = new() { SegmentBytes = 16 << 20, MaxEntryBytes = 4 << 20 };

    private readonly List<IAsyncDisposable> _stores = [];

    public IEnumerable<Exception> SpaceFailures =>
        _stores.OfType<EmbeddedLedgerStore>().Select(store => store.SpaceFailure).OfType<Exception>();

    public Site New(Scheduler scheduler, Layout layout) => new(scheduler, layout, ordersAcrossLedgers: true)
    {
        Ledgers = new PurgingLedgers(Open(folder => EmbeddedLedgerStore.OpenAsync(folder, s_options, files)), scheduler),
        Records = new BlockingCoordinator(Open(folder => LocalCoordinator.OpenAsync(folder, files)), scheduler),
    };

    public async ValueTask DisposeAsync()
    {
        foreach (var store in _stores)
            await store.DisposeAsync();
    }

    private T Open<T>(Func<string, Task<T>> open)
        where T : IAsyncDisposable
    {
        var store = Task.Run(() => open($"store-{_stores.Count}")).GetAwaiter().GetResult();
        _stores.Add(store);
        return store;
    }

    private sealed class PurgingLedgers(EmbeddedLedgerStore store, Scheduler scheduler) : BlockingLedgers(store, scheduler), IPurgingStore
    {
        /// <summary>Runs outside the calling job, whose heartbeats would read the simulated clock from another thread.</summary>
        public ValueTask PurgeAsync(CancellationToken cancellationToken)
        {
            using (ExecutionContext.SuppressFlow())
                return new(Task.Run(() => ((IPurgingStore)Store).PurgeAsync(cancellationToken).AsTask(), CancellationToken.None).Block());
        }
    }
}
