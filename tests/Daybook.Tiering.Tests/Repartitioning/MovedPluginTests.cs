using System.Text;
using System.Text.Json.Nodes;
using Daybook.Core.Log;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>The agreed plugins of a book that got another number of partitions.</summary>
public sealed class MovedPluginTests : IDisposable
{
    private readonly JarBooks _books = new();

    public void Dispose() => _books.Dispose();

    [Fact]
    public async Task Record_names_copies_of_the_files()
    {
        await using (var book = await _books.Book().OpenAsync())
        {
            var stored = book.Storage.Value!;
            var (previous, serving) = (await WriteAsync(stored, "old"), await WriteAsync(stored, "new"));
            await stored.WritePluginsAsync(Encoding.UTF8.GetBytes($$"""
                { "Serving": [{ "Name": "a", "Ledger": {{serving}}, "Previous": { "Ledger": {{previous}}, "Previous": null } }],
                  "Proposed": { "Name": "lost", "Ledger": 123456 } }
                """), null, default);
            await book.RepartitionAsync(_books.Book("new"), 3);
        }
        await using var moved = await _books.Book("new").Configure(o => o.Partitions = 3).OpenAsync();
        var copy = moved.Storage.Value!;
        var agreed = JsonNode.Parse((await copy.ReadPluginsAsync(default))!.Value.Span)!;
        var plugin = agreed["Serving"]![0]!;

        Assert.Equal(("a", "new", "old"),
            ((string)plugin["Name"]!, await ReadAsync(copy, plugin), await ReadAsync(copy, plugin["Previous"]!)));
        var lost = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync(copy, agreed["Proposed"]!));
        Assert.Equal(ErrorCode.NoSuchLedger, lost.Code);
    }

    private static async Task<long> WriteAsync(StoredBook book, string files)
    {
        await using var writer = await book.CreatePluginLedgerAsync(default);
        await writer.AppendAsync(Encoding.UTF8.GetBytes(files));
        await writer.CloseAsync();
        return writer.Id.Value;
    }

    private static async Task<string> ReadAsync(StoredBook book, JsonNode plugin)
    {
        var reader = await book.Ledgers.OpenAsync(new LedgerId((long)plugin["Ledger"]!));
        return await reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed)
            .Select(entry => Encoding.UTF8.GetString(entry.Data.Span)).SingleAsync();
    }
}
