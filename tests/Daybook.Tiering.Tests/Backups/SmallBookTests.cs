using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Books of one partition, or without a single command, are backed up and moved as others are.</summary>
[Slow]
public sealed class SmallBookTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Book_of_one_partition_comes_back_however_little_it_has(int commands)
    {
        DateTimeOffset time;
        BookPosition position;
        await using (var book = await Book("book").OpenAsync())
        {
            for (var i = 0; i < commands; i++)
                Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("one", 1), new CommandId(Guid.NewGuid())));
            position = await book.Streams.HeadAsync();
            time = DateTimeOffset.UtcNow;
            await book.BackUpAsync(_books.Under);
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(Book("larger"));
        }
        await ExpectAsync(Book("larger"), commands);
        await Book("restored").RestoreAsync(_books.Under);
        await ExpectAsync(Book("restored"), commands);
        await Book("clone").RestoreAsync(_books.Under, new RestoreOptions { SharesLedgers = true });
        await ExpectAsync(Book("clone").WithTiers(t => t.Offload(_books.Under)), commands);
        if (commands == 0)
            return; // there is nothing to choose from
        await Book("timed").RestoreAsync(_books.Under, new RestoreOptions { Time = time });
        await ExpectAsync(Book("timed"), commands);
        await Book("placed").RestoreAsync(_books.Under, new RestoreOptions { Position = position });
        await ExpectAsync(Book("placed"), commands);
    }

    public void Dispose() => _books.Dispose();

    private DaybookBuilder Book(string name) => _books.Book(name).Configure(o => o.Partitions = 1);

    private static async Task ExpectAsync(DaybookBuilder builder, int amount)
    {
        await using var book = await builder.OpenAsync();
        Assert.Equal(amount, (await book.ReadAsync<Jar>("one")).State?.Amount ?? 0);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("one", 1), new CommandId(Guid.NewGuid())));
    }
}
