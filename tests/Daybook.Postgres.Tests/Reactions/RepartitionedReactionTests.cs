using Daybook.Cli;
using Daybook.Embedded;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Reactions;

/// <summary>The tool gives a book another number of partitions whose reactions keep their progress in PostgreSQL.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class RepartitionedReactionTests(SharedPostgres postgres) : IDisposable
{
    private const int Handled = 300;
    private const int MostAgain = 200; // in each of two partitions what lies between two marks, 100 records apart

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <param name="left">How many events the reaction has not handled when the tool runs. Without one, none comes again.</param>
    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(0)]
    [InlineData(50)]
    public async Task J5_reaction_goes_on_in_the_new_book_and_misses_nothing(int left)
    {
        var database = await postgres.DatabaseAsync();
        Boxes.Mail.Sent.Clear();
        await using (var book = await Open("old", 2, database).AddReaction<Boxes.Mail>().OpenAsync())
            await ReactAsync(book, await PutAsync(book, 0, Handled));
        await using (var book = await Open("old", 2, database).OpenAsync())
            await PutAsync(book, Handled, left);
        Assert.Equal(Handled, Boxes.Mail.Sent.Count);

        using var output = new StringWriter();
        Assert.True(await DaybookTool.RunAsync(
            ["repartition", "--book", _folder["old"], "--to", _folder["new"], "--partitions", "3", "--postgres", database,
                "--schema", "old", "--allow-repeats", $"{left > 0}"],
            _ => null, output, output) == 0, output.ToString());

        await using var larger = await Open("new", 3, database).AddReaction<Boxes.Mail>().OpenAsync();
        await ReactAsync(larger, await PutAsync(larger, Handled + left, 100));
        var sent = Boxes.Mail.Sent.ToArray();
        Assert.Equal(Enumerable.Range(0, Handled + left + 100), sent.Select(mail => mail.Number).Distinct().Order());
        Assert.Equal(Handled + left + 100, sent.Select(mail => mail.Id).Distinct().Count()); // by which a receiver knows the second one
        Assert.InRange(sent.Length, Handled + left + 100, Handled + left + 100 + (left == 0 ? 0 : MostAgain));
    }

    private DaybookBuilder Open(string name, int partitions, string database) =>
        new DaybookBuilder().UseEmbedded(_folder[name]).AddHandlers(typeof(Boxes.BoxHandlers))
            .Configure(o => o.Partitions = partitions).UsePostgresProjections(database, o => o with { Schema = name });

    /// <returns>The last position in each partition.</returns>
    private static async Task<Position[]> PutAsync(Book book, int first, int count)
    {
        var positions = new List<Position>();
        for (var number = first; number < first + count; number++)
            positions.Add(((Outcome.Accepted)await book.SendAsync(new Boxes.Put($"box{number % 20}", number),
                new CommandId(Guid.NewGuid()))).Position);
        return [.. positions.GroupBy(position => position.Partition).Select(partition => partition.MaxBy(position => position.Offset))];
    }

    private static async Task ReactAsync(Book book, Position[] last)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        foreach (var position in last)
            await book.Projections.WaitForAsync("reaction:mail", position, limit.Token);
    }
}
