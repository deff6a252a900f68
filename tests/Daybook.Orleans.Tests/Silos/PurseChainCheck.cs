using System.Text.Json;
using Daybook.Orleans.Silo;
using Npgsql;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Checks that <see cref="PurseChains"/> got the same sequence as a later reader, both live and in the rebuild that follows a
/// repartitioning.</summary>
internal static class PurseChainCheck
{
    /// <summary>Waits until the read model in a database has at least so many events.</summary>
    public static async Task<PurseChain> ReadAsync(string postgres, int least = 1)
    {
        await using var source = NpgsqlDataSource.Create(postgres);
        await using var query = source.CreateCommand("select document::text from daybook.projection_purse_chain");
        PurseChain? chain = null;
        await Wait.UntilAsync(
            async () => await query.ExecuteScalarAsync() is string json
                && (chain = JsonSerializer.Deserialize<PurseChain>(json, JsonSerializerOptions.Web)!).Count >= least,
            $"the ordered projection had {least:N0} changes");
        return chain!;
    }

    /// <param name="postgres">Where the read models are.</param>
    /// <param name="book">The book, whose clients have stopped.</param>
    /// <param name="earlier">The read model before the repartitioning.</param>
    public static async Task RunAsync(string postgres, IDaybook book, PurseChain earlier)
    {
        var changes = await book.Streams.ReadTransactionsAsync().SelectMany(each => each.Events)
            .Where(each => each.Deserialize() is Changed).Select(each => each.Recorded).ToListAsync();
        Assert.Equal(changes.Take(earlier.Count).Aggregate(default(PurseChain), PurseChain.After), earlier);
        Assert.Equal(changes.Aggregate(default(PurseChain), PurseChain.After), await ReadAsync(postgres, changes.Count));
    }
}
