using Daybook.Core.Features;
using Daybook.Embedded;
using Daybook.Servers.Leaks;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Removals replace and delete files that the book has open, which each operating system treats differently.</summary>
public sealed class RemovedBytesTests : IDisposable
{
    private const string Redacted = "4111111111111111", OfTenant = "5500005555555559", Kept = "340000000000009";
    private const string Expired = "reading-that-expires";
    private const int Readings = 200;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Soak]
    public async Task Redacted_deleted_and_expired_bytes_leave_the_folder_and_do_not_return_with_a_restore()
    {
        await FillAsync();
        Assert.All([Redacted, OfTenant, Expired], value => Assert.NotEmpty(FilesWith(value)));

        await using (var book = await Builder("book").OpenAsync())
        {
            using var limit = new CancellationTokenSource(5 * Wait.Limit);
            await book.Admin.RedactAsync(new(new StreamId("payer/ann"), [1], [new("card")], "PCI"), cancellationToken: limit.Token);
            Assert.Empty(FilesWith(Redacted));
            await book.Admin.DeleteTenantAsync("north", cancellationToken: limit.Token);
            Assert.Empty(FilesWith(OfTenant));
        }
        await ExpireAndBackUpAsync();

        await Builder("restored").RestoreAsync(Under.Folder(_folder["backups"]), new() { SideEffectsOff = false });
        await ExpectStatesAsync("restored");
        await ExpectStatesAsync("book");
        Assert.Empty(FilesWith(Redacted, OfTenant, Expired));
        Assert.All(["book", "backups", "restored"], place => Assert.NotEmpty(new LeakSearch(Kept).InFolder(_folder[place]).Places));
    }

    private static CommandId NewId() => new(Guid.NewGuid());

    /// <summary>Space is freed by the segment, so the readings after the first fill several.</summary>
    private async Task FillAsync()
    {
        await using var book = await Builder("book").OpenAsync();
        await book.SendAsync(new ChargeCard("ann", "inn", Redacted, 1), NewId());
        await book.ForTenant("north").SendAsync(new ChargeCard("bob", "inn", OfTenant, 2), NewId());
        await book.ForTenant("south").SendAsync(new ChargeCard("bob", "inn", Kept, 3), NewId());
        await book.SendAsync(new Measure("gas", Expired), NewId());
        for (var i = 1; i < Readings; i++)
            await book.SendAsync(new Measure("gas", new string('x', 50_000)), NewId());
    }

    private async Task ExpireAndBackUpAsync()
    {
        Assert.NotEmpty(FilesWith(Expired));
        await using var book = await Builder("book")
            .WithRetention(retention => retention.Category<Gauge>(Retention.For(TimeSpan.FromMilliseconds(1)))).OpenAsync();
        await book.IdleAsync(); // events expire only after the table of timers has seen them
        await book.Expiry!.WorkAsync(rests: false, default);
        await book.IdleAsync();
        Assert.Empty(FilesWith(Expired));
        await book.BackUpAsync(Under.Folder(_folder["backups"]));
    }

    private async Task ExpectStatesAsync(string folder)
    {
        await using var book = await Builder(folder).OpenAsync();
        Assert.Equal(new Payer("[redacted]", 1), (await book.ReadAsync<Payer>("ann")).State);
        Assert.Equal(new Payer(Kept, 3), (await book.ForTenant("south").ReadAsync<Payer>("bob")).State);
        Assert.Equal(new Gauge(Readings), (await book.ReadAsync<Gauge>("gas")).State);
    }

    private SortedSet<string> FilesWith(params string[] values) => new LeakSearch(values).InFolder(_folder.Path).Places;

    private DaybookBuilder Builder(string folder) => new DaybookBuilder()
        .UseEmbedded(_folder[folder], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 })
        .Configure(options => (options.Partitions, options.MaxRecordBytes) = (2, 1 << 16))
        .AddHandlers(typeof(CardHandlers)).AddHandlers(typeof(GaugeHandlers)).AddTimers();

    internal sealed record Measure(string Gauge, string Text);

    [EventType("gauge.measured")]
    internal sealed record Measured(string Text);

    internal sealed record Gauge(int Count)
    {
        public static Gauge Create(Measured e) => new(1);

        public Gauge Apply(Measured e) => new(Count + 1);
    }

    internal static class GaugeHandlers
    {
        public static Decision Handle(Measure c, Gauge? gauge) => Decision.Emit(new Measured(c.Text));
    }
}
