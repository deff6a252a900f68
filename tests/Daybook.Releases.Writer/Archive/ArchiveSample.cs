using Daybook.Embedded.Store;
using Daybook.Releases.Samples;
using Daybook.Releases.Truncation;
using Daybook.Tiering;

namespace Daybook.Releases.Archive;

/// <summary>A book whose first ledger has left for an under-store and whose second has lost expired events, with two backups.</summary>
internal sealed class ArchiveSample(string folder) : Sample(folder)
{
    private EmbeddedLedgerStore? _own;

    public string UnderStore => PathOf("under");

    public IUnderStore Backups => Under.Folder(PathOf("backups"));

    public override IEnumerable<Step> Steps => Filler.Steps.TakeLast(3);

    public override Step Next => Step.Of(9000, new LabelRoll("offloaded", "new"));

    protected override int Partitions => 1;

    protected override DaybookBuilder Builder() => base.Builder()
        .UseLedgers(async token => _own = await EmbeddedLedgerStore.OpenAsync(Path.Combine(BookFolder, "ledgers"), SmallStore, null, token))
        .AddHandlers(typeof(LabelHandlers))
        .WithTiers(tiers => tiers.Offload(Under.Folder(UnderStore), after: TimeSpan.Zero))
        .WithRetention(retention => retention.Category<Team>(Retention.Last(2)));

    protected override async Task WriteAsync()
    {
        await RunAsync(Enumerable.Range(0, 7).Select(i => Step.Of(100 + i, new LabelRoll("offloaded", $"label {i}"))));
        await RunAsync(Enumerable.Range(0, 7).Select(i => Step.Of(200 + i, new LabelTeam("expiring", $"label {i}"))));
        await using var book = await OpenAsync(new ImpatientTime());
        var first = await _own!.ListAsync().MinAsync(Comparer<LedgerId>.Create((x, y) => x.Value.CompareTo(y.Value)));
        await book.BackUpAsync(Backups);
        await Filler.SendAsync(book);
        await BookReading.UntilAsync("the first ledger has left", async () => !await _own.ListAsync().ContainsAsync(first));
        await BookReading.UntilAsync("events have expired", async () => (await book.EventsAsync("team/expiring")).Count < 7);
        await book.BackUpAsync(Backups);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        yield return await book.StateAsync<Roll>("offloaded", at: 3);
        yield return await book.StateAsync<Roll>("offloaded");
        yield return await book.StateAsync<Team>("expiring", show: team => team.Members.Order(StringComparer.Ordinal));
        yield return await book.StateAsync<Tally>(Filler.Key);
        foreach (var line in (await book.EventsAsync("roll/offloaded")).Concat(await book.EventsAsync("team/expiring")))
            yield return line;
    }

    /// <summary>Shortens the pauses of offloading (10 seconds) and of expiry (a minute).</summary>
    private sealed class ImpatientTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds is 10 or 60 ? dueTime / 10 : dueTime, period);
    }
}
