using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Postgres;
using Npgsql;

namespace Daybook.Benchmarks.Scale;

/// <summary>A book on PostgreSQL as a deploy finds it: its accounts have a history, and nothing has used them since it opened.</summary>
internal static class ColdBook
{
    private const int Clients = 100;

    /// <summary>Fills a book, closes it and opens it again. The accounts get their events in rounds, so no two events of an account share
    /// an entry.</summary>
    /// <param name="database">The connection string of an empty database.</param>
    /// <param name="arguments">The number of accounts and partitions, and the seconds to wait after the opening.</param>
    /// <param name="history">The events of each account: its opening, and deposits of 1.</param>
    public static async Task<Book> OpenAsync(string database, BenchmarkArguments arguments, int history)
    {
        await using (var book = await Builder().OpenAsync())
        {
            await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
            var deposit = CommandScenario.Operation(book, arguments.Accounts);
            for (var round = 1; round < history; round++)
                await ClosedLoop.RepeatAsync(Clients, arguments.Accounts, _ => deposit(0));
        }
        await SettleAsync(database);
        var reopened = await Builder().OpenAsync();
        await Task.Delay(TimeSpan.FromSeconds(arguments.Seconds)); // a new owner caches the entries that it has replayed for a while
        return reopened;

        DaybookBuilder Builder() =>
            new DaybookBuilder().UsePostgres(database).UseAccounts().Configure(options => options.Partitions = arguments.Partitions);
    }

    /// <summary>Does the maintenance that the server would otherwise start during the measurement, after a bulk load.</summary>
    public static async Task SettleAsync(string database)
    {
        await using var source = NpgsqlDataSource.Create($"{database};Command Timeout=0");
        foreach (var sql in new[] { "vacuum analyze", "checkpoint" })
        {
            await using var command = source.CreateCommand(sql);
            await command.ExecuteNonQueryAsync();
        }
    }
}
