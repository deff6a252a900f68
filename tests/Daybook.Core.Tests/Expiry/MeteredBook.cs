using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Expiry;

/// <summary>A book of meters and bills with small ledgers, which can be opened again and knows what it must hold.</summary>
internal sealed class MeteredBook : IAsyncDisposable
{
    public const int Each = 8;
    private readonly Dictionary<string, (int Sum, int Events)> _expected = [];
    private Book? _book;

    public MemoryLedgerStore Ledgers { get; } = new();

    public MemoryCoordinator Coordinator { get; } = new();

    public ManualTime Time { get; } = new();

    public Book Book => _book ?? throw new InvalidOperationException("The book is closed.");

    public Action<RetentionPolicies> Policies { get; set; } = r => r.Category<Meter>(Retention.For(TimeSpan.FromDays(30)));

    /// <summary>How often events expire by themselves.</summary>
    public TimeSpan Every { get; set; } = Timeout.InfiniteTimeSpan;

    public int RecoveryPointEvery { get; set; } = 1000;

    public async Task OpenAsync(ILedgerStore? ledgers = null, ICoordinator? coordinator = null)
    {
        await CloseAsync();
        _book = await Builder(ledgers, coordinator).OpenAsync(time: Time);
    }

    public DaybookBuilder Builder(ILedgerStore? ledgers = null, ICoordinator? coordinator = null) => new DaybookBuilder()
        .UseLedgers(_ => new(ledgers ?? Ledgers)).UseCoordinator(_ => new(coordinator ?? Coordinator))
        .AddHandlers(typeof(MeterHandlers)).WithRetention(Policies)
        .WithRetention(r => r.Every = Every)
        .Configure(o => (o.Partitions, o.LedgerBytes, o.RecoveryPointEvery, o.CommandWindow, o.CachedStates, o.SnapshotEvery) = (2, 1 << 20,
            RecoveryPointEvery, 1000, 16, 50));

    /// <summary>Writes some megabytes, of both categories and in transactions over both partitions.</summary>
    public async Task FillAsync(int rounds = 100)
    {
        for (var round = 1; round <= rounds; round++)
        {
            var sent = Enumerable.Range(0, Each).SelectMany(i => new[]
            {
                SendAsync(new Measure($"m{i}", round), ($"meter/m{i}", round)),
                SendAsync(new Charge($"b{i}", round), ($"bill/b{i}", round)),
                SendAsync(new ReadAndCharge($"m{i}", $"b{(i + round) % Each}", 1), ($"meter/m{i}", 1), ($"bill/b{(i + round) % Each}", 1)),
            });
            await Task.WhenAll(sent);
        }
    }

    /// <summary>Brings a meter into a state that cannot be written.</summary>
    public Task BreakAsync(string meter) => SendAsync(new Break(meter), ($"meter/{meter}", -1_000_000));

    /// <summary>Has events expire, as an owner that has not looked at any ledger yet.</summary>
    public ValueTask ExpireAsync() => Book.Expiry!.WorkAsync(rests: false, default);

    /// <summary>Closes the ledgers that are being written.</summary>
    public Task RollAsync() => OpenAsync();

    /// <summary>Every aggregate has its state, and every bill all its events.</summary>
    public async Task ExpectAllAsync()
    {
        foreach (var (stream, (sum, events)) in _expected)
        {
            var key = stream[(stream.IndexOf('/', StringComparison.Ordinal) + 1)..];
            if (stream.StartsWith("meter/", StringComparison.Ordinal))
                Assert.Equal(new Meter(sum, events), (await Book.ReadAsync<Meter>(key)).State);
            else
                Assert.Equal((new Bill(sum), events), ((await Book.ReadAsync<Bill>(key)).State, await CountAsync(stream)));
        }
    }

    /// <summary>The number of a stream's events that can be read, from the last one back.</summary>
    public async Task<int> CountAsync(string stream)
    {
        var count = 0;
        try
        {
            await foreach (var recorded in Book.Streams.ReadAsync(new StreamId(stream), direction: ReadDirection.Backwards))
                Assert.Equal(_expected[stream].Events - count++, recorded.Version.Value);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            Assert.Contains("have expired", e.Message, StringComparison.Ordinal);
        }
        return count;
    }

    /// <summary>How much the ledgers hold.</summary>
    public async Task<long> BytesAsync()
    {
        var bytes = 0L;
        await foreach (var id in Ledgers.ListAsync())
        {
            var ledger = await Ledgers.OpenAsync(id);
            if (ledger.LastAddConfirmed == EntryId.None)
                continue;
            await foreach (var entry in ledger.ReadAsync(new EntryId(0), ledger.LastAddConfirmed))
                bytes += entry.Data.Length;
        }
        return bytes;
    }

    public async Task CloseAsync()
    {
        if (_book is not null)
            await _book.DisposeAsync();
        _book = null;
    }

    public async ValueTask DisposeAsync() => await CloseAsync();

    private async Task SendAsync<T>(T command, params (string Stream, int By)[] changes)
        where T : notnull
    {
        Assert.IsType<Outcome.Accepted>(await Book.Send(command));
        lock (_expected)
        {
            foreach (var (stream, by) in changes)
            {
                var (sum, events) = _expected.GetValueOrDefault(stream);
                _expected[stream] = (sum + by, events + 1);
            }
        }
    }
}
