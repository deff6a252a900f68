using Daybook.Core.Partition;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Every copy of a book remembers the commands that have left the window, even those whose records were truncated.</summary>
[Slow]
public sealed class RememberedCommandTests : IDisposable
{
    private readonly JarBooks _books = new();
    private readonly CommandId _fill = new(Guid.NewGuid()), _pour = new(Guid.NewGuid()), _conflict = new(Guid.NewGuid());

    public void Dispose() => _books.Dispose();

    [Theory]
    [InlineData("restore", false), InlineData("restore", true), InlineData("clone", true), InlineData("promote", true)]
    [InlineData("repartition", false), InlineData("repartition", true)]
    public async Task J5_retry_has_no_second_effect_in_a_copy(string how, bool isTruncated)
    {
        await using (var book = await Builder().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await SendAllAsync(book);
            await TrafficAsync(book, isTruncated ? 8 : 3);
            if (isTruncated)
                await JarBooks.TruncateAsync(book);
            if (how == "promote")
                await book.PromoteAsync(Builder("copy"));
            else if (how == "repartition")
                await book.RepartitionAsync(Builder("copy"), 3);
            else
                await book.BackUpAsync(_books.Under);
        }
        if (how is "restore" or "clone")
            await Builder("copy").RestoreAsync(_books.Under, new RestoreOptions { SharesLedgers = how == "clone" });

        var builder = Builder("copy").Configure(o => o.Partitions = how == "repartition" ? 3 : 1);
        await using var copy = await (how == "clone" ? builder.WithTiers(t => t.Offload(_books.Under)) : builder).OpenAsync();
        var heads = copy.Partitions.Select(partition => partition.Head).ToArray();
        await SendAllAsync(copy);
        Assert.Equal(heads, copy.Partitions.Select(partition => partition.Head));
        Assert.IsType<Outcome.Accepted>(await copy.OutcomeOfAsync(_pour));
    }

    [Fact]
    public async Task Repartitioned_book_keeps_the_commands_of_reactions_that_are_past_the_retention()
    {
        var cause = DateTimeOffset.UtcNow;
        await using (var book = await Builder().Configure(o => o.CommandRetention = TimeSpan.Zero).OpenAsync())
        {
            await JarBooks.FillAsync(book);
            using (CommandCause.Enter(cause))
                await SendAllAsync(book);
            await TrafficAsync(book, 8);
            await book.RepartitionAsync(Builder("copy"), 2);
        }
        await using var copy = await Builder("copy").Configure(o => (o.Partitions, o.CommandRetention) = (2, TimeSpan.Zero)).OpenAsync();
        var heads = copy.Partitions.Select(partition => partition.Head).ToArray();
        using (CommandCause.Enter(cause))
            await SendAllAsync(copy);
        Assert.Equal(heads, copy.Partitions.Select(partition => partition.Head));
    }

    [Fact]
    public async Task Book_that_is_restored_to_an_earlier_position_remembers_only_the_commands_before_it()
    {
        var (lost, position) = (new CommandId(Guid.NewGuid()), default(BookPosition));
        await using (var book = await Builder().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await SendAllAsync(book);
            await TrafficAsync(book, 3);
            position = await book.Streams.HeadAsync();
            await book.SendAsync(new Fill("0", 1), lost);
            await TrafficAsync(book, 3);
            await book.BackUpAsync(_books.Under);
        }
        await Builder("early").RestoreAsync(_books.Under, new RestoreOptions { Position = position });

        await using var early = await Builder("early").OpenAsync();
        var sum = await JarBooks.SumAsync(early);
        await TrafficAsync(early, 3);
        await SendAllAsync(early);
        Assert.Null(await early.OutcomeOfAsync(lost));
        await early.SendAsync(new Fill("0", 1), lost);
        Assert.Equal(sum + 1501, await JarBooks.SumAsync(early));
    }

    private static async Task TrafficAsync(Book book, int rounds)
    {
        for (var round = 0; round < rounds; round++)
            await Task.WhenAll(Enumerable.Range(0, 500 / JarBooks.Jars).Select(_ => JarBooks.FillAsync(book, 1)));
    }

    private DaybookBuilder Builder(string name = "book") => _books.Forgetful(name).Configure(o => o.Partitions = 1);

    private async Task SendAllAsync(Book book)
    {
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("1", 5), _fill));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pour("2", "3", 5), _pour));
        var absent = new CommandOptions { ExpectedVersion = ExpectedVersion.NoStream };
        Assert.IsType<Outcome.Conflict>(await book.SendAsync(new Fill("4", 5), _conflict, absent));
    }
}
