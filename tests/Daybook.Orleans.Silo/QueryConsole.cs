using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Orleans.Silo;

/// <param name="Changes">How often a purse has changed.</param>
public sealed record PurseCount(int Changes);

[Projection("purse_counts", Order = ProjectionOrder.ByPartition)]
public sealed class PurseCounts : IDocumentProjection<PurseCount>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => new PurseTotals().KeysOf(projected);

    public PurseCount? Apply(string key, PurseCount? document, ProjectedEvent projected) => new((document?.Changes ?? 0) + 1);
}

/// <summary>
/// Makes current queries inside a silo. A line of the standard input has <c>totals</c> or <c>counts</c>, and the keys of purses. The
/// response is <c>queried|PARTITIONS|CHANGES</c> or <c>queried|PARTITIONS|CODE|MESSAGE</c>, with the partitions that the silo owns.
/// </summary>
public static class QueryConsole
{
    /// <summary>The argument that turns it on, together with <see cref="PurseCounts"/>.</summary>
    public const string Mode = "queries";

    public static async Task<int[]> ChangesAsync<TDocument>(this IReadModel<TDocument> model, string[] keys, Func<TDocument, int> changes)
        where TDocument : class
    {
        var found = await model.GetManyAsync(keys);
        return Array.ConvertAll(keys, key => found.TryGetValue(key, out var document) ? changes(document) : 0);
    }

    internal static async Task RunAsync(IServiceProvider services)
    {
        var status = services.GetRequiredService<IBookStatus>();
        while (await ReadLineAsync() is { } line)
        {
            var result = await QueryAsync(services, line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            var owned = status.Partitions.Where(partition => partition.IsOwned).Select(partition => partition.Partition.Value);
            Console.WriteLine($"queried|{string.Join(' ', owned)}|{result}");
        }
    }

    /// <summary>Reading the standard input blocks, so it must not take a thread of the silo's pool.</summary>
    private static Task<string?> ReadLineAsync() =>
        Task.Factory.StartNew(Console.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static async Task<string> QueryAsync(IServiceProvider services, string[] words)
    {
        try
        {
            return string.Join(' ', words[0] == "totals"
                ? await services.GetRequiredService<IReadModel<PurseTotal>>().ChangesAsync(words[1..], total => total.Changes)
                : await services.GetRequiredService<IReadModel<PurseCount>>().ChangesAsync(words[1..], count => count.Changes));
        }
        catch (Exception e)
        {
            var code = (e as DaybookException)?.Code ?? (e is ObjectDisposedException ? ErrorCode.Closed : ErrorCode.HandlerFailed);
            return $"{code}|{e.ToString().ReplaceLineEndings(" ")}";
        }
    }
}
