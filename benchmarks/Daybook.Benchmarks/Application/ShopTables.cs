using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Daybook.Benchmarks.Application;

/// <summary>Checks the events table and the pending timers with SQL.</summary>
internal static class ShopTables
{
    public static async Task CheckAsync(ApplicationSetup setup, long orders, PhaseMeter meter)
    {
        var file = new SqliteConnectionStringBuilder { DataSource = Path.Combine(setup.Folder, "book", "read-models.db") };
        await using DbConnection database = setup.Postgres is null ? new SqliteConnection($"{file}") : new NpgsqlConnection(setup.Postgres);
        await database.OpenAsync();
        var (events, timers) = setup.Postgres is null ? ("projection_events", "projection_daybook_timers_v1")
            : ("daybook.projection_events", "daybook.projection_daybook_timers");

        await ExpectAsync(Shop.EventsOf(orders), $"{events} where type like 'shop.%'");
        await ExpectAsync(2, $"{events} where stream = '{Shop.SecretStream}' and cast(body as text) not like '%{Shop.Secret}%'");
        await ExpectAsync(orders, $"{timers} where key like 'q/%'");

        async Task ExpectAsync(long expected, string rows)
        {
            await using var command = database.CreateCommand();
            (command.CommandText, command.CommandTimeout) = ($"select count(*) from {rows}", (int)setup.Patience.TotalSeconds);
            var found = (long)(await command.ExecuteScalarAsync())!;
            meter.Expect(found == expected, $"There are {found} rows instead of {expected} in {rows}.");
        }
    }
}
