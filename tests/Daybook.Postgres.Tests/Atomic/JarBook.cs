using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Atomic;

/// <summary>What the tests of atomic projections do with a book of jars.</summary>
internal static class JarBook
{
    public const int Partitions = 4;
    private const int Jars = 12, Clients = 6;

    private static CancellationToken Limit => new CancellationTokenSource(Wait.Limit).Token;

    public static DaybookBuilder In(string folder) => new DaybookBuilder().UseEmbedded(folder).AddHandlers(typeof(JarHandlers))
        .Configure(options => options.Partitions = Partitions);

    public static async Task<Position> PourAsync(this Book book, int from, int to, int amount) => Assert
        .IsType<Outcome.Accepted>(await book.SendAsync(new Pour($"j{from}", $"j{to}", amount), new CommandId(Guid.NewGuid()))).Position;

    public static Task ShowsAsync(this Book book, Position position) =>
        book.Projections.WaitForAsync(JarLevels.Name, position, Limit).AsTask();

    public static async Task ShowsAllAsync(this Book book)
    {
        foreach (var partition in book.Partitions.Where(partition => partition.Head?.Value > 0))
            await book.ShowsAsync(new Position(partition.Partition, partition.Head!.Value.Plus(-1)));
    }

    /// <summary>The sums of the amounts and of the changes, from one query.</summary>
    public static async Task<JarLevel> TotalAsync(this Book book) =>
        Sum(await book.ReadModel<JarLevel>().QueryAsync().Select(row => row.Value).ToListAsync());

    public static async Task<JarLevel> StaleTotalAsync(this Book book) =>
        Sum(await book.ReadModel<JarLevel>().AllowStale().QueryAsync().Select(row => row.Value).ToListAsync());

    public static JarLevel Sum(IReadOnlyCollection<JarLevel> jars) => new(jars.Sum(jar => jar.Amount), jars.Sum(jar => jar.Changes));

    /// <summary>Pours from several clients. Each waits for its last position only, and finds a total of zero after every command.</summary>
    /// <returns>How many events that made.</returns>
    public static async Task<int> PourManyAsync(this Book book, int each, Func<Task<JarLevel>> total)
    {
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async client =>
        {
            var (random, last) = (new Random(client), default(Position));
            for (var i = 0; i < each; i++)
            {
                var from = random.Next(Jars);
                last = await book.PourAsync(from, (from + random.Next(1, Jars)) % Jars, random.Next(1, 100));
                if (i == 0 || i == each - 1)
                    await book.ShowsAsync(last);
                Assert.Equal(0, (await total()).Amount);
            }
        }));
        return 2 * Clients * each;
    }

    public static async Task<ProjectionStatus> BecomesAsync(this Book book, ProjectionState state)
    {
        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.State == state), $"the projection was {state}");
        return book.Projections.Status.First(status => status.State == state);
    }
}
