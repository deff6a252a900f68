using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers.Leaks;
using Daybook.Subjects;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Tenants;

/// <summary>The club in simulated time. One tenant's name starts with the other's.</summary>
internal sealed class ClubBook
{
    private readonly SimulatedScheduler _scheduler = new(seed: 1);
    private readonly MemoryLedgerStore _ledgers;
    private readonly MemoryCoordinator _coordinator;
    private readonly Action<DaybookBuilder>? _configure;
    private IServiceProvider? _services;
    private DaybookBuilder? _builder;
    private Journals.InterruptedCoordinator? _records;

    private ClubBook(Action<DaybookBuilder>? configure) =>
        (_ledgers, _coordinator, _configure) = (new() { Scheduler = _scheduler }, new() { Scheduler = _scheduler }, configure);

    public Book Book { get; private set; } = null!;

    public SimulatedScheduler Scheduler => _scheduler;

    public MemorySubjectKeyStore Keys { get; } = new();

    /// <summary>Whether the store refuses the ledgers that replace others.</summary>
    public bool RefusesRewrites { get; set; }

    /// <summary>Once a test has used this, the book is reopened with it.</summary>
    public Journals.InterruptedCoordinator Records => _records ??= new(_coordinator);

    public TenantBook North => Book.ForTenant("north");

    public TenantBook Other => Book.ForTenant("north-2");

    public static void Run(Func<ClubBook, Task> test, Action<DaybookBuilder>? configure = null, object? service = null)
    {
        var club = new ClubBook(configure);
        if (service is not null)
            club._services = new ServiceCollection().AddSingleton(service.GetType(), service).BuildServiceProvider();
        club._scheduler.Run(async () =>
        {
            await club.ReopenAsync();
            await test(club);
            await club.Book.DisposeAsync();
        });
    }

    public static async Task<List<int>> PointsAsync(string member, params IDaybook[] books) =>
        await books.ToAsyncEnumerable().Select(async (book, token) => await book.ReadAsync<Member>(member, null, token))
            .Select(read => read.State?.Points ?? -1).ToListAsync();

    public static async Task<DaybookException> FailsAsync(ErrorCode code, Task call)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => call);
        Assert.True(error.Code == code, $"{error.Code}: {error.Message}");
        return error;
    }

    public async Task ReopenAsync(bool sameBuilder = false)
    {
        if (Book is not null)
            await Book.DisposeAsync();
        _builder = sameBuilder ? _builder! : NewBuilder();
        Book = await _builder.OpenAsync(_services, _scheduler.Time);
    }

    public DateTimeOffset Now => _scheduler.Time.GetUtcNow();

    /// <summary>The ledgers and coordination records that have a value.</summary>
    public async Task<SortedSet<string>> SearchAsync(string value) =>
        (await (await new LeakSearch(value).InLedgersAsync(_ledgers)).InRecordsAsync(_coordinator)).Places;

    public CommandId NewId() => new(_scheduler.NewId());

    public async Task AcceptAsync(IDaybook book, params object[] commands)
    {
        foreach (var command in commands)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, NewId()));
    }

    public Task PassAsync(int seconds) => PassAsync(TimeSpan.FromSeconds(seconds));

    public async Task PassAsync(TimeSpan time) => await _scheduler.DelayAsync(time, _scheduler.Time, default);

    private DaybookBuilder NewBuilder()
    {
        var builder = new DaybookBuilder().UseScheduler(_scheduler).UseLedgers(_ => new(new Refusing(this)))
            .UseCoordinator(_ => new((ICoordinator?)_records ?? _coordinator)).UseSubjectKeys(Keys)
            .AddHandlers(typeof(ClubHandlers)).AddTimers()
            .AddProjection<Standings, Standing>().Configure(options => options.Partitions = 4);
        _configure?.Invoke(builder);
        return builder;
    }

    private sealed class Refusing(ClubBook club) : ForwardingLedgers(club._ledgers)
    {
        public override ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            club.RefusesRewrites && LedgerOrigin.TryRead(metadata.Span) is { Purpose: LedgerPurpose.Rewritten }
                ? throw new DaybookException(ErrorCode.StoreFailed, "The disk is full.")
                : base.CreateAsync(metadata, cancellationToken);
    }
}
