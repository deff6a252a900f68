using Daybook.Core.Tests.Refolds;
using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing;

namespace Daybook.Postgres.Tests.Refolds;

/// <summary>SQLite refolds documents that do not fit into memory in one scan.</summary>
[Integration]
public sealed class LargeRefoldTests : IDisposable
{
    private const int Sales = 2400, Stalls = 700;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Documents_beyond_the_memory_budget_equal_a_rebuild_after_one_scan()
    {
        await using var book = await new DaybookBuilder().UseEmbedded(_folder.Path).AddHandlers(typeof(MarketHandlers))
            .Configure(options => options.Partitions = 2).Configure(options => options.MemoryBudget = 16 << 20)
            .AddProjection<WideStalls, StallLog>().AddProjection<WideCopies, Previous>().OpenAsync();
        foreach (var some in Enumerable.Range(0, Sales).Chunk(100))
            await Task.WhenAll(some.Select(number => book.SendAsync(SaleOf(number), new CommandId(Guid.NewGuid())).AsTask()));
        await book.WaitUntilSettledAsync();
        WideStalls.Applied = 0;

        await book.Admin.DeleteAggregatesAsync([new("sale/1"), new("sale/2"), new("sale/2000")]);

        Assert.Equal(Sales - 3, WideStalls.Applied);
        Assert.Equal(3, (await book.ReadModel<StallLog>().GetAsync("stall 1"))!.Sum);
        Assert.Null(await book.ReadModel<StallLog>().GetAsync("alone"));
        await book.ExpectEqualsRebuildAsync("wide_stalls");
        await book.ExpectEqualsRebuildAsync("wide_copies");
    }

    /// <summary>Every tenth stall is closed by its last sale.</summary>
    private static Sell SaleOf(int number) => new($"{number}", "ann", "ann@example.org", number == 2 ? "alone" : $"stall {number % Stalls}",
        $"note {number}", number >= Sales - Stalls && number % 10 == 0 ? 0 : 1);

    [Projection("wide_stalls", Categories = ["sale"])]
    public sealed class WideStalls : IDocumentProjection<StallLog>
    {
        private static int s_applied;

        public static int Applied { get => s_applied; set => s_applied = value; }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold sold ? [sold.Stall] : [];

        public StallLog? Apply(string key, StallLog? document, ProjectedEvent projected)
        {
            var sold = (Sold)projected.Body;
            Interlocked.Increment(ref s_applied);
            return sold.Amount == 0 ? null : new((document?.Sum ?? 0) + sold.Amount, sold.Note.PadRight(3000));
        }
    }

    /// <summary>Each stall copies from the first one.</summary>
    [Projection("wide_copies", Categories = ["sale"])]
    public sealed class WideCopies : ILookupProjection<Previous>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<Previous> documents) =>
            projected.Body is Sold sold ? [sold.Stall] : [];

        public Previous? Apply(string key, Previous? document, ProjectedEvent projected, IDocuments<Previous> documents) =>
            new($"{((Sold)projected.Body).Note} after {documents.Find("stall 1")?.Note?[..12]}".PadRight(3000));
    }
}
