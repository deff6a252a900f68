using Daybook.AspNetCore;
using Daybook.Embedded;
using Daybook.Jobs;
using Daybook.Memory;
using Daybook.Servers.Leaks;
using Daybook.Subjects;
using Daybook.Testing.Faults;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>A generated book with its gateway and dashboard. Of its two populations, a removal must leave the second alone.</summary>
internal sealed class MarkedBook(Variant variant) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly MemorySubjectKeyStore _keys = new();
    private readonly MemoryOutbox _outbox = new();
    private readonly Clock _clock = new();
    private int _reads, _faults;

    public Random Random { get; } = new(variant.Seed);

    public Population Marked { get; } = new(variant, variant.IsInTenant ? "north" : null, 1);

    public Population Control { get; } = new(variant, variant.IsInTenant ? null : "south", 2);

    public RunningShop Shop { get; private set; } = null!;

    public Book Book => IBookHost.Of(Shop.Book)!.Local!;

    /// <summary>Null for a book in memory.</summary>
    public string? Folder => variant.IsInFolder ? _folder.Path : null;

    public async Task FillAsync()
    {
        await RestartAsync();
        foreach (var population in new[] { Marked, Control })
        {
            await population.SpreadAsync(Book, Random);
            await foreach (var delivered in population.In(Book).Streams.SubscribeAsync(Population.Subscription).Take(2))
                delivered.Park($"It might be about {population.Card}.");
        }
        await Wait.UntilAsync(async () => (await Book.DeadLetters.ListAsync()).Count == 6, "the reaction has given up");
        await Wait.UntilAsync(
            async () => await Book.StoredEventsAsync().CountAsync(e => e.Data.Span.IndexOf("\"failed\":{"u8) >= 0) == 2,
            "timers have failed");
        await FillOutboxAsync();
        foreach (var status in Book.Partitions)
            await Book.OwnerOf(status.Partition).Heads.FlushAsync();
    }

    public async Task RestartAsync()
    {
        if (Shop is not null)
            await Shop.DisposeAsync();
        _faults = 0;
        Shop = await RunningShop.StartAsync(app => app.Services.AddSingleton<TimeProvider>(_clock), app =>
        {
            app.MapDaybookDashboard();
            var gateway = app.MapDaybook();
            gateway.MapReadTogether();
            gateway.MapEvents();
        }, partitions: 3, Register, store: UseStore);
    }

    /// <summary>Has some of the next reads of a store in memory fail.</summary>
    public void FailReads(int count) => _faults = count;

    /// <summary>Moves the clock past all timers, and waits until those of the populations have recorded their events.</summary>
    public async Task FireTimersAsync(params Population[] populations)
    {
        var expected = await CountCopiesAsync() + populations.Sum(each => each.Commands.Count(command => command.Step?.Spot == Spot.Timer));
        _clock.Ahead = TimeSpan.FromDays(31);
        await RestartAsync();
        await Wait.UntilAsync(async () => await CountCopiesAsync() == expected, "the timers have fired");

        ValueTask<int> CountCopiesAsync() => Book.StoredEventsAsync().CountAsync(e => e.Type == "marked.copied");
    }

    /// <summary>The places in the stores whose bytes have a value.</summary>
    public async Task<IEnumerable<string>> SearchBytesAsync(string value) => Folder is { } folder
        ? new LeakSearch(value).InFolder(folder).Places
        : (await (await new LeakSearch(value).InLedgersAsync(_ledgers)).InRecordsAsync(_coordinator)).Places;

    /// <summary>Whether a waiting row has a value.</summary>
    public bool IsInOutbox(string value) => _outbox.Contents.Any(row => row.Contains(value, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        await Shop.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Gives each population a dead letter, and a row that keeps waiting.</summary>
    private async Task FillOutboxAsync()
    {
        Population[] both = [Marked, Control];
        foreach (var population in both)
        {
            var queued = await _outbox.QueueAsync(population.In(Book), population.FailingCommand);
            await Wait.UntilAsync(() => _outbox.Contents.Count == 0, $"command {queued.Id} has left the outbox");
        }
        Assert.Equal(2, (await Book.DeadLetters.ListAsync("outbox")).Count);
        _outbox.IsHidden = () => Job.Current?.Options.Name == "outbox-relay";
        foreach (var population in both)
            await _outbox.QueueAsync(population.In(Book), population.FailingCommand);
    }

    private void Register(DaybookBuilder book)
    {
        _outbox.AddTo(book);
        book.AddHandlers(typeof(MarkedHandlers)).AddEvent<Touched>().AddEvent<Copied>().AddTimers().AddReaction<MarkedAudit>()
            .AddReadModel<Firm>().Configure(options => (options.SnapshotEvery, options.CommandRetention) = (2, TimeSpan.FromDays(90)));
        if (variant.IsPlaced)
            book.UsePlacement(PlacementRule.ByKeyPrefix(':', "firm", "patron"));
    }

    private void UseStore(DaybookBuilder book)
    {
        if (Folder is { } folder)
            book.UseEmbedded(folder);
        else
            book.UseLedgers(_ => new(new FaultyLedgerStore(_ledgers) { ThrowFromReads = _ => NextFault() }))
                .UseCoordinator(_ => new(_coordinator)).UseSubjectKeys(_keys);
    }

    private DaybookException? NextFault() => _faults > 0 && Interlocked.Increment(ref _reads) % 7 == 0
        && Interlocked.Decrement(ref _faults) >= 0
        ? new DaybookException(ErrorCode.Unavailable, "The store is away.")
        : null;

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }
}
