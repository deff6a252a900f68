using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Projections.Memory;

namespace Daybook.Tiering.Tests.Timers;

/// <summary>Books in memory whose jars are filled by timers. Each opening has an empty sink, unless it is given one.</summary>
internal sealed class Drips : IAsyncDisposable
{
    /// <summary>What the jars hold once the timers of <see cref="SetAsync"/> have fired, each of them once.</summary>
    public const string Fired = "pending 11, replaced 101, cancelled 1, ended 11";

    private static readonly string[] s_jars = ["pending", "replaced", "cancelled", "ended"];

    private readonly Dictionary<string, (MemoryLedgerStore Ledgers, MemoryCoordinator Records)> _places = [];
    private readonly SkippingTime _time = new();
    private Func<DaybookBuilder> _builder = null!;

    public Book Book { get; private set; } = null!;

    public MemoryProjections Sink { get; private set; } = new();

    public DateTimeOffset Now => _time.GetUtcNow();

    public DateTimeOffset Tomorrow => Now.AddDays(1);

    public DaybookBuilder Place(string name = "book", int partitions = 2)
    {
        _places.TryAdd(name, (new(), new()));
        var (ledgers, records) = _places[name];
        return new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records))
            .AddHandlers(typeof(JarHandlers)).AddHandlers(typeof(DripHandlers))
            .Configure(o => (o.Partitions, o.RecoveryPointEvery, o.CommandWindow) = (partitions, 1000, 1000));
    }

    /// <summary>Closes the book that is open, and opens one; by default the first, with timers.</summary>
    public async Task OpenAsync(Func<DaybookBuilder>? builder = null, MemoryProjections? sink = null)
    {
        await DisposeAsync();
        (_builder, Sink) = (builder ?? (() => Place().AddTimers()), sink ?? new MemoryProjections());
        Book = await _builder().UseProjectionSink(_ => new(Sink)).OpenAsync(time: _time);
    }

    public async Task SendAsync(params object[] commands)
    {
        foreach (var command in commands)
            Assert.IsType<Outcome.Accepted>(await Book.SendAsync(command, new CommandId(Guid.NewGuid())));
    }

    /// <summary>Sets a timer for each jar. One is replaced, one cancelled, and one has ended.</summary>
    public async Task SetAsync()
    {
        await SendAsync([.. s_jars.Select(jar => new Fill(jar, 1)), .. s_jars.Select(jar => new Drip(jar, 10, Tomorrow))]);
        await SendAsync(new Drip("replaced", 100, Tomorrow), new Dry("cancelled"), new Drip("ended", 10, Now));
        await AwaitDueAsync();
    }

    /// <summary>Truncates all that the book has now.</summary>
    public async Task TruncateAsync()
    {
        await OpenAsync(_builder, Sink); // begins new ledgers
        var map = new PartitionMap(Book.Partitions.Count);
        foreach (var (partition, head) in Book.Partitions.Select(each => (each.Partition, each.Head!.Value)))
        {
            var filler = Enumerable.Range(0, 1000).Select(i => new StreamId($"filler/{i}")).First(stream => map.Of(stream) == partition);
            EventData[] events = [new("filler", "{}"u8.ToArray())];
            await Task.WhenAll(Enumerable.Range(0, 1100)
                .Select(_ => Book.Streams.AppendAsync(filler, ExpectedVersion.Any, events, new CommandId(Guid.NewGuid())).AsTask()));
            var last = (await ManifestAsync(partition)).Recent[^1].First;
            await Wait.UntilAsync(async () => await Book.TruncateAsync(partition, head) == last, "a recovery point allows the cut");
        }
    }

    /// <summary>Closes the book, and leaves it as if an earlier release had truncated it.</summary>
    public async Task ForgetCarriedAsync()
    {
        await DisposeAsync();
        var records = _places["book"].Records;
        foreach (var key in await records.ListAsync(BookKeys.Journals))
        {
            var record = (await records.ReadAsync(key))!;
            var manifest = JournalManifest.Parse(key, record.Value.Span) with { Format = 1, Timers = null };
            await records.UpdateAsync(key, manifest.ToBytes(), record.Version);
        }
    }

    /// <summary>Closes the book, loses its coordination records, and rebuilds them from the ledgers.</summary>
    public async Task RepairAsync()
    {
        await DisposeAsync();
        var (ledgers, records) = _places["book"] = (_places["book"].Ledgers, new MemoryCoordinator());
        var findings = new List<string>();
        Assert.True(await new ManifestRepair(ledgers, records, findings.Add).RunAsync(apply: true, default), string.Join('\n', findings));
    }

    /// <summary>Lets all timers fire, and describes the jars.</summary>
    public async Task<string> FireAsync()
    {
        await DisposeAsync();
        _time.Skip(TimeSpan.FromDays(2));
        await OpenAsync(_builder, Sink);
        await AwaitDueAsync();
        return string.Join(", ", await Task.WhenAll(s_jars.Select(async jar => $"{jar} {await AmountOfAsync(jar)}")));
    }

    /// <summary>Waits until the timer table is up to date and has nothing that is due.</summary>
    public Task AwaitDueAsync() => Wait.UntilAsync(async () =>
    {
        foreach (var partition in Book.Partitions.Where(each => each.Head!.Value.Value > 0))
            await Book.Projections.WaitForAsync(TimerTable.Name, new Position(partition.Partition, partition.Head!.Value.Plus(-1)));
        return !await Sink.ReadModel(new TimerTable()).QueryAsync().AnyAsync(row => row.Value.At <= Now);
    }, "all timers that are due have ended");

    public async Task<int> AmountOfAsync(string jar) => (await Book.ReadAsync<Jar>(jar)).State!.Amount;

    /// <summary>Waits until some partitions have parked a reaction.</summary>
    public async Task<ProjectionStatus[]> ParkedAsync(int count)
    {
        ProjectionStatus[] parked = [];
        await Wait.UntilAsync(
            () => (parked = [.. Book.Projections.Status.Where(status => status.State == ProjectionState.Parked)]).Length == count,
            $"{count} are parked");
        return parked;
    }

    public async Task<JournalManifest> ManifestAsync(PartitionId partition) =>
        (await Book.Storage.Value!.ReadJournalAsync(partition, default))!.Reader.Manifest;

    public ValueTask DisposeAsync()
    {
        (var open, Book) = (Book, null!);
        return open?.DisposeAsync() ?? default;
    }
}

/// <summary>Cancels the drip.</summary>
public sealed record Dry(string Jar);

/// <summary>Has a jar emptied at once, by a timer.</summary>
public sealed record Tilt(string Jar);

public sealed record Spill(string Jar);

/// <summary>Fills another jar later, by a command that does not name the aggregate of the timer.</summary>
public sealed record Leak(string Jar, string Into, DateTimeOffset At);

public static class DripHandlers
{
    public static Decision Handle(Dry c, Jar jar) => Decision.Nothing.Cancel("drip");

    public static Decision Handle(Leak c, Jar jar) => Decision.Nothing.Schedule(new Fill(c.Into, 1000), c.At, "drip");

    public static Decision Handle(Tilt c, Jar jar, CommandContext context) =>
        Decision.Nothing.Schedule(new Spill(c.Jar), context.Time, "tilt");

    public static Decision Handle(Spill c, Jar jar) =>
        jar.Amount < 5 ? throw new InvalidOperationException("too little to spill") : Decision.Emit(new Filled(-jar.Amount, ""));
}
