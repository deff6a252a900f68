using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Streams;
using Daybook.Servers;
using Daybook.Testing;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Refolds;

/// <summary>Counts the entries that removals read, beyond those that they read in a book without projections.</summary>
[Slow]
public sealed class RefoldCostTests(ITestOutputHelper output)
{
    [Theory, InlineData("forgetting"), InlineData("deletion")]
    public async Task Documents_of_one_stream_each_cost_the_same_in_a_book_ten_times_as_large(string kind)
    {
        const int Noise = 20; // background work reads a few entries; a scan would read 600

        var small = await ExtraReadsAsync(buyers: 60, builder => builder.AddProjection<TrailsByCommand, Trail>(), RemoveAsync);
        var large = await ExtraReadsAsync(buyers: 600, builder => builder.AddProjection<TrailsByCommand, Trail>(), RemoveAsync);

        Assert.True(large <= (1.5 * Math.Max(0, small)) + Noise, $"{small} entries, then {large}");

        async Task RemoveAsync(Book book)
        {
            if (kind == "forgetting")
                await book.PersonalData.ForgetAsync(new("buyer/b7"));
            else
                await book.Admin.DeleteAggregatesAsync([new("buyer/b7")]);
        }
    }

    [Fact]
    public async Task Twenty_projections_and_a_hundred_removals_take_one_scan()
    {
        const int Buyers = 600;

        var one = await ExtraReadsAsync(Buyers, builder => NameCounts.Add(builder, 1), book => ForgetAsync(book, 1));
        var many = await ExtraReadsAsync(Buyers, builder => NameCounts.Add(builder, 20), book => ForgetAsync(book, 100));

        Assert.InRange(one, Buyers / 2, 2 * Buyers);
        Assert.InRange(many, 0, 1.5 * one);

        // All orders are stored before the worker learns of any, however slow the machine is.
        static async Task ForgetAsync(Book book, int count)
        {
            var storage = book.Storage.Value!;
            var store = new RemovalStore(storage.Coordinator, book.Client.Partitions.Map);
            for (var number = 0; number < count; number++)
            {
                var order = new ForgettingPlan($"buyer/b{number}").ToOrder() with { Token = Guid.NewGuid(), Book = storage.Id };
                await store.TryPlaceAsync(order, default);
            }
            book.Removals.Wake();
            await Wait.UntilAsync(async () => await store.ListAsync(default) is [], "the orders are complete");
        }
    }

    private async Task<double> ExtraReadsAsync(int buyers, Func<DaybookBuilder, DaybookBuilder> projections, Func<Book, Task> remove)
    {
        var without = await ReadsAsync(buyers, builder => builder, remove);
        var with = await ReadsAsync(buyers, projections, remove);
        output.WriteLine($"{buyers} buyers: {with} entries with projections, {without} without");
        return with - without;
    }

    private static async Task<int> ReadsAsync(int buyers, Func<DaybookBuilder, DaybookBuilder> projections, Func<Book, Task> remove)
    {
        var ledgers = new CountingStore();
        var market = new MarketBook { Partitions = 2, Ledgers = ledgers };
        await using (var first = await market.OpenWithAsync(projections))
        {
            for (var number = 0; number < buyers; number++)
                await first.Send(new Join($"b{number}", $"Name {number}"));
            await first.WaitUntilSettledAsync();
        }
        await using var book = await market.OpenWithAsync(projections);
        await book.WaitUntilSettledAsync();
        var before = ledgers.Read;

        await remove(book);

        return ledgers.Read - before;
    }
}
