using Daybook.Coordination;
using Daybook.Postgres.Coordination;
using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Store;

/// <summary>
/// Starts a new history on a server that has lost commits. The book stays stopped until the last step, and every step can be repeated: the
/// book's new id is the id of the history that ends here.
/// </summary>
internal sealed class LossAcceptance(StoreServer server, StatementRunner runner, ServerFacts facts)
{
    /// <summary>How many versions and epochs are skipped, so that none from the lost time is given again.</summary>
    private const int Gap = 100_000;

    private readonly SchemaName _schema = server.Schema;

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        await WriteAsync($"update {_schema}.server set lost = true", cancellationToken).ConfigureAwait(false);
        var options = server.Options with { SkipsServerChecks = true };
        await using (var coordinator = await PostgresCoordinator.OpenAsync(options, cancellationToken).ConfigureAwait(false))
        {
            if (await BookRollback.ReadIdAsync(coordinator, cancellationToken).ConfigureAwait(false) is { } former)
                await RelabelAsync(former.ToString(), facts.History.ToString(), cancellationToken).ConfigureAwait(false);
            await BookRollback.ChangeIdAsync(coordinator, facts.History, cancellationToken).ConfigureAwait(false);
        }
        await WriteAsync($"""
            with ended as (delete from {_schema}.sessions)
            select setval('{_schema}.versions', nextval('{_schema}.versions') + {Gap}),
                setval('{_schema}.epochs', nextval('{_schema}.epochs') + {Gap})
            """, cancellationToken).ConfigureAwait(false);
        await WriteAsync($"""
            update {_schema}.server set history = gen_random_uuid(), lost = false, system = w.system, timeline = w.timeline,
                synchronous = false, previous_timeline = null, forked_at = null
            from {_schema}.wal() w
            """, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ledgers carry the book's id, and so do read models. Those in this database went back together with the ledgers.</summary>
    private async Task RelabelAsync(string former, string id, CancellationToken cancellationToken)
    {
        await WriteAsync($"update {_schema}.ledgers set metadata = decode(replace(encode(metadata, 'escape'), $1, $2), 'escape')",
            cancellationToken, former, id).ConfigureAwait(false);
        var checkpoints = $"{new SchemaName(server.Options.Schema)}.checkpoints";
        var exists = new Statement<bool>("select to_regclass($1) is not null", row => row.GetBoolean(0), checkpoints);
        if ((await runner.RunAsync(exists, cancellationToken).ConfigureAwait(false)).Rows[0])
            await WriteAsync($"update {checkpoints} set book = $2 where book = $1", cancellationToken, former, id).ConfigureAwait(false);
    }

    private Task<StatementResult<int>> WriteAsync(string sql, CancellationToken cancellationToken, params object[] parameters) =>
        runner.RunAsync(new Statement<int>(sql, _ => 0, parameters) { Writes = true, Guard = "" }, cancellationToken);
}
