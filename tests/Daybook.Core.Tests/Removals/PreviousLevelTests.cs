using System.Text;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Subjects;
using Daybook.Core.Model;
using Daybook.Servers.Leaks;

namespace Daybook.Core.Tests.Removals;

/// <summary>Removals store nothing new before the book has level 0.7.0.</summary>
public sealed class PreviousLevelTests
{
    private readonly Shop _shop = new();

    [Theory, InlineData(false), InlineData(true)]
    public async Task Sources_of_a_result_wait_for_their_level(bool isFinalized)
    {
        await using var book = await OpenAsync(isFinalized);

        await book.Send(new Quote("ann"));

        Assert.Equal(isFinalized, (await new LeakSearch(ResultSources.Header).InLedgersAsync(_shop.Ledgers)).Places.Count > 0);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Force_is_stored_only_at_its_level(bool isFinalized)
    {
        await using var book = await OpenAsync(isFinalized);

        await book.Client.Removals.PlaceAsync(new RemovalOrder("stuck", "unknown kind", "{}") { Force = true }, default);

        var record = await _shop.Coordinator.ReadAsync($"{BookKeys.Removals}/stuck");
        Assert.Equal(isFinalized, Encoding.UTF8.GetString(record!.Value.Span).Contains("\"force\":true", StringComparison.Ordinal));
    }

    /// <summary>Books at level 0.7.0 hold these bytes, so a failure is never fixed here.</summary>
    [Fact]
    public void Deletion_names_its_callers() => Assert.Equal(
        """{"streams":["order/1"],"user":null,"at":"1970-01-01T00:00:00+00:00","callers":["reaction:clerk"]}""",
        new DeletionPlan(["order/1"], null, DateTimeOffset.UnixEpoch) { Callers = ["reaction:clerk"] }.ToOrder().Content);

    private async Task<Book> OpenAsync(bool isFinalized)
    {
        if (!isFinalized)
            await _shop.Coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)));
        var book = await _shop.OpenAsync(builder => builder.AddHandlers(typeof(QuoteHandlers)));
        await book.Send(new Register("ann", "Ann", "Bonn"));
        return book;
    }

    public sealed record Quote(string Customer);

    public static class QuoteHandlers
    {
        public static Decision<int> Handle(Quote c, Customer customer) => Decision.Nothing.Return(1);
    }
}
