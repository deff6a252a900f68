using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>A book of wallets with one partition and the smallest window, whose commands are soon pushed out by others.</summary>
internal sealed class BusyBook : IAsyncDisposable
{
    public const int Window = 1000;

    private readonly List<(Func<CommandId, Task<Outcome>> Send, Outcome First)> _sent = [];
    private Book? _book;

    public FaultyLedgerStore Ledgers { get; init; } = new(new MemoryLedgerStore());

    public MemoryCoordinator Coordinator { get; } = new();

    public LogLines Log { get; } = new();

    public ShiftedTime Time { get; } = new();

    public Action<DaybookOptions> Options { get; set; } = _ => { };

    public Func<DaybookBuilder, DaybookBuilder> Model { get; set; } = builder => builder;

    public int MaxIndexLag { get; set; } = CommandIndex.MaxLag;

    public int BusyRate { get; set; } = AppendedCommands.BusyRate;

    public Book Book => _book ?? throw new InvalidOperationException("The book is closed.");

    public PartitionOwner Owner => Book.OwnerOf(default);

    public IReadOnlyList<CommandRun> Runs => Owner.Journal.Manifest.Commands?.Runs ?? [];

    /// <summary>Opens it, or closes it and opens it again.</summary>
    public async Task OpenAsync()
    {
        await OpenQuietlyAsync();
        foreach (var wallet in new[] { "a", "b", "busy" })
            await Book.SendAsync(new Open(wallet, int.MaxValue), CommandId.From("open", wallet));
    }

    /// <summary>The same, but sends no command.</summary>
    public async Task OpenQuietlyAsync()
    {
        await DisposeAsync();
        var builder = Books.Builder(Ledgers, Coordinator, o => (o.Partitions, o.CommandWindow) = (1, Window)).Configure(Options);
        builder.Setup.UseSeams(_ => new()
        {
            Limits = limits => limits with
            {
                LedgerBytes = 10_000,
                RecoveryPointEvery = 300,
                MaxIndexLag = MaxIndexLag,
                BusyRate = BusyRate,
            },
        });
        _book = await Model(builder).OpenAsync(time: Time, logging: Log);
    }

    /// <summary>Sends a command with each kind of outcome, and remembers them for <see cref="ExpectRetriesAsync"/>.</summary>
    public async Task SendSamplesAsync(Func<CommandId>? newId = null)
    {
        Func<CommandId, Task<Outcome>>[] samples =
        [
            id => Book.SendAsync(new Change("a", 5), id).AsTask(),
            id => Book.SendAsync(new Move("a", "b", 2), id).AsTask(),
            id => Book.SendAsync(new Change("a", -1_000_000), id).AsTask(),
            id => Book.SendAsync(new Change("a", 1), id, new() { ExpectedVersion = ExpectedVersion.NoStream }).AsTask(),
        ];
        foreach (var send in samples)
            _sent.Add((send, await send((newId ?? Books.NewId)())));
    }

    /// <summary>Every sample has its first outcome, and a retry writes nothing.</summary>
    public async Task ExpectRetriesAsync()
    {
        var head = Book.Partitions[0].Head;
        foreach (var (send, first) in _sent)
        {
            Assert.Equal(first, await send(first.CommandId));
            Assert.Equal(first, await Book.OutcomeOfAsync(first.CommandId));
        }
        Assert.Equal(head, Book.Partitions[0].Head);
    }

    /// <summary>Sends so many other commands that all earlier ones have left the window.</summary>
    public async Task PushOutAsync(Func<CommandId>? newId = null)
    {
        for (var round = 0; round < 3; round++)
        {
            await TrafficAsync(Window / 2, newId);
            await SettleAsync();
        }
    }

    public Task TrafficAsync(int count, Func<CommandId>? newId = null) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(_ => Book.SendAsync(new Change("busy", 1), (newId ?? Books.NewId)()).AsTask()));

    /// <summary>Waits until the index has nothing left to do.</summary>
    public async Task SettleAsync()
    {
        await Owner.Index.CatchUpAsync(default);
        await Owner.Index.IdleAsync();
        Owner.Index.Tick();
        await Owner.Index.IdleAsync();
    }

    /// <summary>Deletes all records that it has now.</summary>
    public async Task TruncateAsync()
    {
        var head = Book.Partitions[0].Head!.Value;
        await PushOutAsync();
        while (await Book.TruncateAsync(default, Book.Partitions[0].Head!.Value) < head)
            await TrafficAsync(300);
    }

    /// <summary>Closes it and changes its manifest.</summary>
    public async Task EditAsync(Func<JournalManifest, JournalManifest> change)
    {
        await DisposeAsync();
        var record = (await Coordinator.ReadAsync("journals/0"))!;
        await Coordinator.UpdateAsync(record.Key, change(JournalManifest.Parse(record.Key, record.Value.Span)).ToBytes(), record.Version);
    }

    public async ValueTask DisposeAsync()
    {
        if (_book is null)
            return;
        var owner = Owner;
        await _book.DisposeAsync();
        await owner.Index.IdleAsync();
        _book = null;
    }
}

/// <summary>The system's clock, which a test can move without firing timers.</summary>
internal sealed class ShiftedTime : TimeProvider
{
    private long _passed;
    private long _jumped;

    public void Pass(TimeSpan time) => Interlocked.Add(ref _passed, time.Ticks);

    /// <summary>Moves only the time of day.</summary>
    public void Jump(TimeSpan time) => Interlocked.Add(ref _jumped, time.Ticks);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => System.GetElapsedTime(0).Ticks + Interlocked.Read(ref _passed);

    public override DateTimeOffset GetUtcNow() =>
        System.GetUtcNow().AddTicks(Interlocked.Read(ref _passed) + Interlocked.Read(ref _jumped));
}
