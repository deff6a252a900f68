using System.Net;
using System.Text.Json;
using Daybook.Embedded;

namespace Daybook.Dashboard.Tests;

public sealed class RejectedCommandTests
{
    [Fact]
    public async Task Rejections_and_conflicts_are_listed_after_a_restart_without_personal_details()
    {
        using var folder = new TemporaryFolder();
        var (began, id) = (DateTimeOffset.UtcNow, new CommandId(Guid.NewGuid()));
        var earlier = new DaybookBuilder().AddHandlers(typeof(StockHandlers)).AddHandlers(typeof(ReaderHandlers));
        await using (var first = await Place(earlier).OpenAsync())
        {
            await first.SendAsync(new Subscribe("17", "ann@example.org"), new CommandId(Guid.NewGuid()));
            await first.SendAsync(new Subscribe("17", "ann@example.org"), new CommandId(Guid.NewGuid()));
            await first.SendAsync(new Take(new string('x', 192), 1), new CommandId(Guid.NewGuid()));
            await first.SendAsync(new Order("ink", 1), new CommandId(Guid.NewGuid()));
            await first.SendAsync(new Order("ink", 1), id, new CommandOptions { ExpectedVersion = ExpectedVersion.NoStream });
        }
        await using var shop = await RunningShop.StartAsync(configure: book => Place(book));

        var commands = (await shop.GetAsync("api/rejections/0")).GetProperty("commands");

        Assert.Equal(
            ["Order|conflict|stock/ink|The stream was at version 1.|False", $"Take|not-found||'stock/{new string('x', 192)}'…|False",
                "|subscribed|||True"], // this release has no handler for the last one
            commands.EnumerateArray().Select(command => Fields(command, "type", "reason", "stream", "detail", "hasPersonalDetail")));
        Assert.Equal(id.Value, commands[0].GetProperty("id").GetGuid());
        Assert.InRange(commands[0].GetProperty("time").GetDateTimeOffset(), began, DateTimeOffset.UtcNow);
        foreach (var address in new[] { "1", "0?records=0", "0?before=-1", "0?since=soon", "0?since=2002-01-01&until=2001-01-01" })
            Assert.Equal(HttpStatusCode.BadRequest, (await shop.Client.GetAsync($"api/rejections/{address}")).StatusCode);

        DaybookBuilder Place(DaybookBuilder book) => book.UseEmbedded(folder.Path).Configure(o => o.Partitions = 1);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task Pages_of_a_filter_are_bounded_and_have_each_match_once(int records)
    {
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        await Task.WhenAll(Enumerable.Range(0, 90).Select(i => shop.Book.ForTenant(i % 3 == 1 ? "south" : "north")
            .SendAsync(new Take($"{i}", 1), new CommandId(Guid.NewGuid()), new() { User = i % 3 == 2 ? "amy2" : "amy" }).AsTask()));
        var (found, before) = (new List<string>(), "1000");

        for (var pages = 0; pages < 100 && before.Length > 0; pages++)
        {
            var page = await shop.GetAsync($"api/rejections/0?tenant=north&user=amy&records={records}&before={before}");
            Assert.InRange(page.GetProperty("commands").GetArrayLength(), 0, Math.Min(records, 20));
            found.AddRange(page.GetProperty("commands").EnumerateArray().Select(each => $"{each.GetProperty("aggregates")[0]}"));
            before = Fields(page, "next");
        }

        Assert.Empty(before);
        Assert.Equal(Enumerable.Range(0, 30).Select(i => $"stock/@tenant:north/{3 * i}").Order(), found.Order());
    }

    private static string Fields(JsonElement command, params string[] fields) =>
        string.Join('|', fields.Select(field => command.TryGetProperty(field, out var value) ? value.ToString() : ""));

    public sealed record Subscribe(string Reader, [PersonalData] string? Email);

    [EventType("shop.subscribed.v1")]
    public sealed record Subscribed([PersonalData] string? Email);

    public sealed record Reader(string? Email)
    {
        public static Reader Create(Subscribed e) => new(e.Email);
    }

    public static class ReaderHandlers
    {
        public static Decision Handle(Subscribe c, Reader? reader) =>
            reader is null ? Decision.Emit(new Subscribed(c.Email)) : Decision.Reject("subscribed", $"The address is {reader.Email}.");
    }
}
