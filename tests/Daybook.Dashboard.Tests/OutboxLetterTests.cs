using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Outboxes;
using Microsoft.Extensions.DependencyInjection;
using static Daybook.Cli.Tests.InProcessTool;

#pragma warning disable DAYBOOK900 // the test provides its own table

namespace Daybook.Dashboard.Tests;

/// <summary>The outbox's dead letters in the tool, which calls the dashboard's routes.</summary>
[Integration]
public sealed class OutboxLetterTests
{
    [Fact]
    public async Task Letters_of_the_outbox_are_counted_listed_replayed_and_dropped()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync(book => OutboxTables.Register(book, "shop", new EmptyTable()));
        string[] place = ["--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];
        await shop.SendAsync(new Order("ink", 1));
        await AddLetterAsync(shop, new Take("ink", 1));
        var stream = await AddLetterAsync(shop, new Take("ink", 5));

        await Wait.UntilAsync(async () => (await shop.GetAsync("api/overview")).GetProperty("otherLetters").EnumerateArray()
            .Any(each => $"{each.GetProperty("name")} {each.GetProperty("deadLetters")}" == "outbox 2"), "the overview counted both");
        Assert.Matches(stream, (await ToolAsync(["dead-letters", "list", "outbox", "--json", .. place])).Output);
        Assert.Matches("Replayed 1 of 2", (await ToolAsync(["dead-letters", "replay", "outbox", .. place])).Output);
        Assert.Matches("Dropped 1 of 1", (await ToolAsync(["dead-letters", "drop", "outbox", stream, "1", .. place])).Output);

        Assert.Equal(0, (await ToolAsync(["dead-letters", "list", "outbox", .. place])).Code);
        Assert.Equal(new Stock(0, 1), (await shop.Book.ReadAsync<Stock>("ink")).State);
    }

    internal static async Task<string> AddLetterAsync(RunningShop shop, Take command)
    {
        var book = shop.Services.GetRequiredService<IBookHost>().Local!;
        var binding = book.Client.Models.Now.Command(command.GetType());
        var entry = new OutboxEntry
        {
            Format = OutboxEntry.NewestFormat, Id = Guid.NewGuid(), At = TimeProvider.System.GetUtcNow(), Stream = $"stock/{command.Item}",
            Type = CommandNames.FullNameOf(binding.CommandType), Body = binding.Form.Store(command),
        };
        var address = OutboxLetters.AddressOf(OutboxKey.First(entry.At, entry.Id), entry, book.Client.Partitions.Map);
        Assert.True(await new OutboxLetters(book).TryAddAsync(address, new OutboxLetter(entry, "The shop was closed."), default));
        return address.Stream.Value;
    }

    internal sealed class EmptyTable : IOutboxTable
    {
        public IAsyncEnumerable<OutboxRow> ReadAsync(string first, int limit, CancellationToken cancellationToken) =>
            AsyncEnumerable.Empty<OutboxRow>();

        public Task<bool> ContainsAsync(string key, CancellationToken cancellationToken) => Task.FromResult(false);

        public Task UpdateAsync(OutboxRow row, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
