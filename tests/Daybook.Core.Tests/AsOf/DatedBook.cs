using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Streams;
using Daybook.Core.Tests.Upgrading;
using Daybook.Ledgers;

namespace Daybook.Core.Tests.AsOf;

/// <summary>A book of wallets in two partitions, whose clock shows what a test sets, and whose reads are counted.</summary>
internal sealed class DatedBook(LevelBook records) : TimeProvider, IAsyncDisposable
{
    public static readonly DateTimeOffset Start = new(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);

    private long _ticks = Start.UtcTicks;
    private bool _refusesRuns;

    public DatedBook()
        : this(new LevelBook())
    {
    }

    public CountingStore Store { get; } = new();

    public LevelBook Records => records;

    public Book Book { get; private set; } = null!;

    public Func<PartitionLimits, PartitionLimits> Limits { get; init; } = limits => limits;

    public int CommandWindow { get; init; } = 10_000;

    public int Partitions { get; init; } = 2;

    /// <summary>Its stores, for use while it is closed.</summary>
    public StoredBook Stores => new(new ForwardingLedgers(Store), records);

    public DateTimeOffset Now
    {
        get => new(Volatile.Read(ref _ticks), TimeSpan.Zero);
        set => Volatile.Write(ref _ticks, value.UtcTicks);
    }

    public override long TimestampFrequency => records.Time.TimestampFrequency;

    /// <summary>Keys of wallets in a partition.</summary>
    public static IEnumerable<string> KeysIn(int partition) => Enumerable.Range(0, int.MaxValue).Select(number => $"w{number}")
        .Where(key => new PartitionMap(2).Of(StreamId.For("wallet", key)).Value == partition);

    public override DateTimeOffset GetUtcNow() => Now;

    public override long GetTimestamp() => records.Time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        records.Time.CreateTimer(callback, state, dueTime, period);

    /// <summary>Opens the book again, and waits until its background work no longer reads the store.</summary>
    /// <param name="isCrash">Whether the last changes miss the index, so that the next owner replays them.</param>
    /// <param name="handlers">Other handlers than those of wallets.</param>
    public async Task OpenAsync(bool isCrash = false, Type? handlers = null)
    {
        _refusesRuns = isCrash;
        await DisposeAsync();
        _refusesRuns = false;
        var builder = new DaybookBuilder().UseLedgers(_ => new(new Refusing(this))).UseCoordinator(_ => new(records))
            .AddHandlers(handlers ?? typeof(WalletHandlers))
            .Configure(options => (options.Partitions, options.CommandWindow) = (Partitions, CommandWindow))
            .Configure(options => (options.FinalizeUpgradeAfter, options.HandlerTimeout) = (null, TimeSpan.FromHours(1)));
        builder.Setup.UseSeams(_ => new() { Limits = Limits });
        Book = await builder.OpenAsync(time: this);
        foreach (var owner in Book.Partitions.Select(status => Book.OwnerOf(status.Partition)))
            await Task.WhenAll(owner.Heads.IdleAsync(), owner.Index.IdleAsync(), owner.Summaries.IdleAsync());
    }

    public async Task AcceptAsync<T>(T command)
        where T : notnull => Assert.IsType<Outcome.Accepted>(await Book.Insist(command));

    /// <summary>Opens wallets with a million each, which gives them version 2.</summary>
    public async Task FundAsync(params IEnumerable<string> wallets)
    {
        foreach (var wallet in wallets)
        {
            await AcceptAsync(new Open(wallet, int.MaxValue));
            await AcceptAsync(new Change(wallet, 1_000_000));
        }
    }

    public ValueTask DisposeAsync() => Book?.DisposeAsync() ?? default;

    private sealed class Refusing(DatedBook book) : ForwardingLedgers(book.Store)
    {
        public override ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            book._refusesRuns && LedgerOrigin.TryRead(metadata.Span) is { Purpose: LedgerPurpose.Heads }
                ? throw new DaybookException(ErrorCode.StoreFailed, "The process has ended.")
                : base.CreateAsync(metadata, cancellationToken);
    }
}
