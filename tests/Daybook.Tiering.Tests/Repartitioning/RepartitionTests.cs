using Daybook.Embedded.Tests.Truncation;
using Daybook.Hosting;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Books that get another number of partitions.</summary>
[Slow]
public sealed class RepartitionTests
{
    [Theory, Soak]
    [InlineData(4, 16)]
    [InlineData(4, 1)]
    [InlineData(1, 4)]
    public Task Book_with_a_multiple_of_its_partitions_or_only_one_is_the_same_too(int before, int after) =>
        Book_with_other_partitions_has_the_same_streams_states_outcomes_and_read_models(before, after);

    [Theory]
    [InlineData(5, 3)]
    [InlineData(3, 7)]
    public async Task Book_with_other_partitions_has_the_same_streams_states_outcomes_and_read_models(int before, int after)
    {
        using var fair = new FairBook(seed: before + (100 * after));
        IReadOnlyList<string> all, models;
        await using (var book = await fair.Open("book", before).OpenAsync())
        {
            await fair.TradeAsync(book, Tier.Size(200, soak: 400));
            await fair.SettleAsync(book);
            (all, models) = (await FairBook.ReadAsync(book), await FairBook.ReadModelsAsync(book));
            await book.RepartitionAsync(fair.Open("new", after), after);
        }
        await using var repartitioned = await fair.Open("new", after).OpenAsync();
        Assert.Equal(all, await FairBook.ReadAsync(repartitioned));
        Assert.Equal(models, await FairBook.ReadModelsAsync(repartitioned));
        await fair.RepeatAsync(repartitioned);
        Assert.Equal(all, await FairBook.ReadAsync(repartitioned));
    }

    [Fact]
    public async Task Append_that_is_repeated_has_its_outcome()
    {
        using var books = new JarBooks();
        await using (var book = await books.Book().OpenAsync())
        {
            await AppendAsync(book);
            await book.RepartitionAsync(books.Book("new"), 7);
        }
        await using var repartitioned = await books.Book("new").Configure(o => o.Partitions = 7).OpenAsync();
        await AppendAsync(repartitioned);
        Assert.Equal(50, await repartitioned.Streams.ReadAllAsync().CountAsync());

        static async Task AppendAsync(Book book)
        {
            for (var i = 0; i < 50; i++)
                Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(
                    new StreamId($"note/{i}"), ExpectedVersion.NoStream, new[] { new EventData("noted", "1"u8.ToArray()) },
                    CommandId.From("note", $"{i}")));
        }
    }

    [Fact]
    public async Task Commands_that_come_while_a_book_is_repartitioned_take_effect_once()
    {
        using var books = new JarBooks();
        var pours = new LastPours();
        await using (var book = await books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await pours.BeginAsync(book);
            await book.RepartitionAsync(books.Book("new"), 16);
            await pours.EndAsync();
        }
        await using (var repartitioned = await books.Book("new").Configure(o => o.Partitions = 16).OpenAsync())
            await pours.CheckAsync(repartitioned);
        Assert.Equal(ErrorCode.InvalidArgument,
            (await Assert.ThrowsAsync<DaybookException>(async () => await books.Book().OpenAsync())).Code);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Host_moves_the_book_that_it_injects(bool changesPartitions)
    {
        using var books = new JarBooks();
        var host = Host.CreateApplicationBuilder();
        host.AddDaybook(builder => books.Choose(builder));
        using (var running = host.Build())
        {
            await running.StartAsync();
            var book = running.Services.GetRequiredService<IDaybook>();
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("0", 5), new CommandId(Guid.NewGuid())));
            await (changesPartitions ? book.RepartitionAsync(books.Book("new"), 3) : book.PromoteAsync(books.Book("new")));
            Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadAsync<Jar>("0"))).Code);
            await running.StopAsync();
        }
        Assert.Equal(5, await JarBooks.SumAsync(books.Book("new").Configure(o => o.Partitions = changesPartitions ? 3 : 4)));
    }

    [Fact]
    public async Task Truncated_streams_keep_their_states_and_versions()
    {
        using var books = new JarBooks();
        StreamVersion version;
        await using (var book = await books.Forgetful().OpenAsync())
        {
            for (var i = 0; i < 500; i++)
                await JarBooks.FillAsync(book, 1);
            await JarBooks.TruncateAsync(book);
            version = (await book.ReadAsync<Jar>("0")).Version;
            await book.RepartitionAsync(books.Forgetful("new"), 3);
        }
        await using var repartitioned = await books.Forgetful("new").Configure(o => o.Partitions = 3).OpenAsync();
        Assert.Equal(JarBooks.Jars * 500, await JarBooks.SumAsync(repartitioned));
        Assert.Equal(version, (await repartitioned.ReadAsync<Jar>("0")).Version);
        var gone = await Assert.ThrowsAsync<DaybookException>(
            async () => await repartitioned.Streams.ReadAsync(StreamId.For("jar", "0")).CountAsync());
        Assert.Equal(ErrorCode.Truncated, gone.Code);
        await JarBooks.FillAsync(repartitioned, 1);
        Assert.Equal(JarBooks.Jars * 501, await JarBooks.SumAsync(repartitioned));
    }
}
