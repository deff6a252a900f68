using Daybook.Coordination;
using Daybook.Postgres.Coordination;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Schema;
using Daybook.Projections;

namespace Daybook.Postgres.Store;

/// <summary>
/// Starts a new history on a server that has lost commits, or holds a copy. The book stays stopped until the last step, and every step can
/// be repeated: the book's new id is the id of the history that ends here.
/// </summary>
internal sealed class LossAcceptance(StoreServer server, ServerCheck check, ServerFacts facts)
{
    /// <summary>How many versions and epochs are skipped, so that none from the lost time is given again.</summary>
    private const int Gap = 100_000;

    private readonly SchemaName _schema = server.Schema;
    private readonly SchemaName _models = new(server.Options.Schema);
    private readonly PostgresOptions _options = server.Options with { SkipsServerChecks = true };
    private readonly Guid _id = facts.History;

    /// <summary>Whether stopped silos may still be running, which need the old certificate for a while. False for a known copy.</summary>
    internal bool KeepsCertificate { get; init; }

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        await check.RecordLossAsync(facts, cancellationToken).ConfigureAwait(false);
        await using (var coordinator = await PostgresCoordinator.OpenAsync(_options, cancellationToken).ConfigureAwait(false))
        {
            if (await BookRollback.ReadIdAsync(coordinator, cancellationToken).ConfigureAwait(false) is { } former)
                await RelabelAsync(coordinator, former, cancellationToken).ConfigureAwait(false);
            if (KeepsCertificate)
                await BookRollback.KeepCertificateAsync(coordinator, _id, cancellationToken).ConfigureAwait(false);
            await BookRollback.ChangeIdAsync(coordinator, _id, cancellationToken).ConfigureAwait(false);
        }
        await check.WriteAsync($"""
            with ended as (delete from {_schema}.sessions), forgotten as (delete from {_schema}.records where starts_with(key, '~'))
            select setval('{_schema}.versions', nextval('{_schema}.versions') + {Gap}),
                setval('{_schema}.epochs', nextval('{_schema}.epochs') + {Gap})
            """, cancellationToken).ConfigureAwait(false);
        await check.WriteAsync($"""
            update {_schema}.server set history = gen_random_uuid(), lost = false, system = w.system, timeline = w.timeline,
                synchronous = false, previous_timeline = null, forked_at = null
            from {_schema}.wal() w
            """, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ledgers carry the book's id, and so do read models. Those in this database went back together with the ledgers.</summary>
    private async Task RelabelAsync(ICoordinator coordinator, Guid former, CancellationToken cancellationToken)
    {
        await check.WriteAsync($"update {_schema}.ledgers set metadata = decode(replace(encode(metadata, 'escape'), $1, $2), 'escape')",
            cancellationToken, former.ToString(), _id.ToString()).ConfigureAwait(false);
        await using var ledgers = await PostgresLedgerStore.OpenAsync(_options, cancellationToken).ConfigureAwait(false);
        await BookRollback.RewindSubscriptionsAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        if (!await ExistsAsync("checkpoints", cancellationToken).ConfigureAwait(false))
            return;
        await RewindReactionsAsync(ledgers, coordinator, former, cancellationToken).ConfigureAwait(false);

        // Without its epoch, a process of the former history can neither advance a checkpoint nor claim it again.
        await check.WriteAsync($"update {_models}.checkpoints set book = $2, epoch = 0 where book = $1",
            cancellationToken, former.ToString(), _id.ToString()).ConfigureAwait(false);
        if (await ExistsAsync("positions", cancellationToken).ConfigureAwait(false))
            await RelabelPositionsAsync(former, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A reaction whose checkpoint counts lost records continues from the progress that the book has recorded.</summary>
    private async Task RewindReactionsAsync(
        PostgresLedgerStore ledgers, ICoordinator coordinator, Guid former, CancellationToken cancellationToken)
    {
        var ends = await BookRollback.ReadEndsAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        await check.WriteAsync($"""
            delete from {_models}.checkpoints
            where starts_with(projection, $1) and starts_with(book, $2) and (book <> $2 or next_offset > ($3::bigint[])[partition + 1])
            """, cancellationToken, ProjectionId.ReactionPrefix, former.ToString(), ends.Select(end => end.Value).ToArray())
            .ConfigureAwait(false);
    }

    private async Task RelabelPositionsAsync(Guid former, CancellationToken cancellationToken)
    {
        var query = new Statement<string>($"select distinct position from {_models}.positions", row => row.GetString(0));
        foreach (var position in await check.RunAsync(query, cancellationToken).ConfigureAwait(false))
        {
            await check.WriteAsync($"update {_models}.positions set position = $2 where position = $1",
                cancellationToken, position, TransactionPosition.Relabel(position, former, _id)).ConfigureAwait(false);
        }
    }

    private async Task<bool> ExistsAsync(string table, CancellationToken cancellationToken) => (await check.RunAsync(
        new Statement<bool>("select to_regclass($1) is not null", row => row.GetBoolean(0), $"{_models}.{table}"), cancellationToken)
        .ConfigureAwait(false))[0];
}
