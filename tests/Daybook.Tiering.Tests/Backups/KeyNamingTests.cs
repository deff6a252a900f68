using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Every copy of a book spells keys as the book does.</summary>
public sealed class KeyNamingTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Restored_cloned_promoted_and_repartitioned_books_keep_the_naming()
    {
        await using (var book = await _books.Book().UseKeyNaming(KeyNaming.Preview).OpenAsync())
        {
            await book.SendAsync(new Fill("2.50", 7), new CommandId(Guid.NewGuid()));
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(_books.Book("promoted"));
        }
        await _books.Book("restored").RestoreAsync(_books.Under);
        await _books.Book("clone").RestoreAsync(_books.Under, new RestoreOptions { SharesLedgers = true });
        await using (var restored = await _books.Book("restored").OpenAsync())
            await restored.RepartitionAsync(_books.Book("wider"), 7);

        await ExpectAsync(_books.Book("promoted"));
        await ExpectAsync(_books.Book("clone").WithTiers(t => t.Offload(_books.Under)));
        await ExpectAsync(_books.Book("wider").Configure(o => o.Partitions = 7));
    }

    public void Dispose() => _books.Dispose();

    private static async Task ExpectAsync(DaybookBuilder builder)
    {
        await using var book = await builder.OpenAsync();
        Assert.Equal(7, (await book.ReadAsync<Jar>(2.50m)).State?.Amount);
    }
}
