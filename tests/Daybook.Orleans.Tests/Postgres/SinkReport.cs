using System.Text;
using Npgsql;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>What PostgreSQL shows of the projections and of its sessions, to explain a read model that has stopped.</summary>
internal static class SinkReport
{
    private static readonly string[] s_queries =
    [
        "select projection || ': ' || string_agg(next_offset::text, ' ' order by partition) from daybook.checkpoints group by projection",
        "select runs::text from daybook.runs where state <> 'Running'",
        """
        select concat_ws(' ', state, wait_event, now() - xact_start, left(query, 100)) from pg_stat_activity
        where xact_start < now() - interval '5 seconds'
        """,
    ];

    public static async Task<string> OfAsync(string postgres)
    {
        var report = new StringBuilder("=== read models\n");
        await using var source = NpgsqlDataSource.Create(postgres);
        try
        {
            foreach (var query in s_queries)
            {
                await using var command = source.CreateCommand(query);
                await using var rows = await command.ExecuteReaderAsync();
                while (await rows.ReadAsync())
                    report.AppendLine(rows.GetString(0));
            }
        }
        catch (NpgsqlException e)
        {
            report.AppendLine(e.Message); // a storm that has failed may leave the server down
        }
        return report.ToString();
    }
}
