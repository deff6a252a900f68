using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>A book of two partitions that several processes share. A test decides which other processes its coordinator lists.</summary>
internal sealed class LevelBook : ICoordinator, IProcessList
{
    public static readonly RunningProcess Older = new("process 7 on old-host", BookLevels.V06);

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    public SkippingTime Time { get; } = new();

    public LogLines Log { get; } = new();

    public Func<IReadOnlyList<RunningProcess>> Others { get; set; } = () => [];

    /// <summary>Is called with the key and the new value, before and after each update.</summary>
    public Action<string, string> Updating { get; set; } = (_, _) => { };

    /// <summary>The book as 0.6.0 creates it.</summary>
    public static async Task<LevelBook> AtPreviousLevelAsync()
    {
        var stores = new LevelBook();
        await stores.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(BookLevels.V06)));
        return stores;
    }

    /// <param name="finalizeAfter">The option.</param>
    /// <param name="coordinator">Replaces this coordinator.</param>
    public DaybookBuilder Builder(TimeSpan? finalizeAfter = null, ICoordinator? coordinator = null) =>
        Books.Builder(new ForwardingLedgers(_ledgers), coordinator ?? this, options =>
            (options.Partitions, options.FinalizeUpgradeAfter) = (2, finalizeAfter));

    public ValueTask<Book> OpenAsync(TimeSpan? finalizeAfter = null) => Builder(finalizeAfter).OpenAsync(time: Time, logging: Log);

    public Book Start() => Builder().Start(time: Time, logging: Log);

    /// <summary>Appends to streams of both partitions.</summary>
    public static async Task WriteAsync(Book book)
    {
        EventData[] events = [new("noted", default)];
        foreach (var note in Enumerable.Range(0, 100).Select(i => new StreamId($"note/{i}")).DistinctBy(book.Node.PartitionOf))
            Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(note, ExpectedVersion.Any, events, Books.NewId()));
    }

    /// <summary>Finalizes without waiting for the pause between its two writes.</summary>
    public async Task FinalizeAsync(Book book)
    {
        var finalizing = book.Admin.FinalizeUpgradeAsync().AsTask();
        await PassTimeUntilAsync(() => Task.FromResult(finalizing.IsCompleted), "the finalization ends");
        await finalizing;
    }

    /// <summary>Skips a second at a time.</summary>
    public Task PassTimeUntilAsync(Func<Task<bool>> condition, string what) => Wait.UntilAsync(
        () =>
        {
            Time.Skip(TimeSpan.FromSeconds(1));
            return condition();
        },
        what);

    public Task UpgradedAsync(Book book) => PassTimeUntilAsync(
        async () => await book.Admin.GetUpgradeStatusAsync() is { IsFinalized: true, PendingSteps: [] }, "all journals are raised");

    public async Task<string> RecordAsync(string key) => Encoding.UTF8.GetString((await ReadAsync(key))!.Value.Span);

    public async Task ReplaceAsync(string key, string value) =>
        await _records.UpdateAsync(key, Encoding.UTF8.GetBytes(value), (await ReadAsync(key))!.Version);

    /// <summary>The formats of all entries in all ledgers.</summary>
    public async Task<SortedSet<int>> FormatsAsync()
    {
        var formats = new SortedSet<int>();
        await foreach (var id in _ledgers.ListAsync())
        {
            if (await _ledgers.OpenAsync(id) is { LastAddConfirmed.Value: >= 0 } ledger)
                formats.UnionWith(await ledger.ReadAsync(new(0), ledger.LastAddConfirmed).Select(e => (int)e.Data.Span[1]).ToListAsync());
        }
        return formats;
    }

    public ValueTask<IReadOnlyList<RunningProcess>> ListProcessesAsync(CancellationToken cancellationToken) =>
        new([RunningProcess.Here, .. Others()]);

    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        _records.ReadAsync(key, cancellationToken);

    public ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        _records.CreateAsync(key, value, cancellationToken);

    public async ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default)
    {
        Updating(key, Encoding.UTF8.GetString(value.Span));
        var updated = await _records.UpdateAsync(key, value, expectedVersion, cancellationToken);
        Updating(key, Encoding.UTF8.GetString(value.Span));
        return updated;
    }

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
        _records.DeleteAsync(key, expectedVersion, cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        _records.ListAsync(prefix, cancellationToken);

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        _records.AcquireAsync(name, cancellationToken);

    public ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken = default) =>
        _records.HolderOfAsync(name, cancellationToken);
}
