using System.Text;
using Daybook.Orleans;
using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Grains;

/// <summary>
/// Persistent states and journaled grains of Orleans: written several times, cleared, with a snapshot, and with keys that a stream name
/// must escape or shorten.
/// </summary>
internal sealed class GrainsSample(string folder) : Sample(folder)
{
    public const string Plain = "plain";
    public const string Cleared = "cleared";

    /// <summary>The cart whose snapshot has all its events but the last.</summary>
    public const string Snapshotted = "snapshotted";

    /// <summary>The keys of both the notes and the carts.</summary>
    public static IReadOnlyList<string> Keys { get; } = [Plain, Cleared, Snapshotted, "ü/%#", new string('k', 300)];

    /// <summary>What <see cref="DescribeGrainsAsync"/> returned in the release that wrote the sample.</summary>
    public string[] RecordedGrains => File.ReadAllLines(PathOf("grains.txt"));

    public override IEnumerable<Step> Steps => [Step.Of(1, new Open("a0"))];

    public override Step Next => Step.Of(9000, new Deposit("a0", 1));

    /// <summary>What each grain has loaded, as lines of text.</summary>
    public static async Task<string[]> DescribeGrainsAsync(SampleSilo silo)
    {
        var lines = new List<string>();
        foreach (var key in Keys)
            lines.AddRange($"note {key}: {await silo.Note(key).DescribeAsync()}", $"cart {key}: {await silo.Cart(key).DescribeAsync()}");
        return [.. lines];
    }

    public Task<SampleSilo> StartSiloAsync(int? port = null) => SampleSilo.StartAsync(book => AddTypes(UseStores(book)), port);

    protected override DaybookBuilder Builder() => AddTypes(base.Builder());

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        await using (var silo = await StartSiloAsync())
            await CallGrainsAsync(silo);
        await using var restarted = await StartSiloAsync();
        await File.WriteAllLinesAsync(PathOf("grains.txt"), await DescribeGrainsAsync(restarted));
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        yield return await book.StateAsync<Account>("a0");
        var events = await book.Streams.ReadAllAsync().Select(e => e.Recorded).ToListAsync();
        foreach (var e in events.OrderBy(e => e.Stream.Value, StringComparer.Ordinal))
        {
            yield return $"event {e.Stream.Value} {e.Version.Value} of {GrainStreams.GrainOf(e)}: " +
                $"{e.Type} {Encoding.UTF8.GetString(e.Data.Span)}";
        }
    }

    private static DaybookBuilder AddTypes(DaybookBuilder book) => book.AddHandlers(typeof(AccountHandlers))
        .AddGrainStreams().AddEvent<Discounted>().Configure(options => options.RequestTimeout = TimeSpan.FromMinutes(5));

    private static async Task CallGrainsAsync(SampleSilo silo)
    {
        foreach (var key in Keys)
        {
            await silo.Note(key).AddAsync("first");
            await silo.Note(key).AddAsync("ü \"second\"");
            await silo.Cart(key).RaiseAsync([new ItemAdded(30), new Discounted(5)]);
        }
        await silo.Note(Cleared).ClearAsync();
        await silo.Cart(Cleared).ClearAsync();
        await silo.Cart(Cleared).RaiseAsync([new ItemAdded(7)]);
        await silo.Cart(Snapshotted).RaiseAsync([new ItemAdded(1), new ItemAdded(2), new ItemAdded(3)]);
        await BookReading.UntilAsync("the snapshot is stored",
            () => silo.Book.Streams.ReadAsync(new StreamId($"grain-snapshot/cart/{Snapshotted}")).AnyAsync().AsTask());
        await silo.Cart(Snapshotted).RaiseAsync([new ItemAdded(4)]);
    }
}
