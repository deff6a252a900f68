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
        foreach (var address in new[] { "api/rejections/1", "api/rejections/0?records=0" })
            Assert.Equal(HttpStatusCode.BadRequest, (await shop.Client.GetAsync(address)).StatusCode);

        DaybookBuilder Place(DaybookBuilder book) => book.UseEmbedded(folder.Path).Configure(o => o.Partitions = 1);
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
