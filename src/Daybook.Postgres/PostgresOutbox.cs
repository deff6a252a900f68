using Daybook.Outboxes;
using Daybook.Postgres.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>A transactional outbox, which saves commands in your own Npgsql transaction and sends them after it commits.</summary>
/// <remarks>It works wherever the book is stored.</remarks>
public static class PostgresOutbox
{
    private const string Name = "postgres";
    private const string DefaultTable = "daybook_outbox";

    /// <summary>The SQL statement that creates the outbox table if it does not exist. Add it to your migrations.</summary>
    /// <param name="table">The name of the table.</param>
    /// <param name="schema">Its schema, which must exist; null for the search path.</param>
    public static string CreateTableSql(string table = DefaultTable, string? schema = null) => $"""
        create table if not exists {PostgresOutboxTable.NameOf(table, schema)} (
            key text collate "C" primary key,
            content text not null
        ) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000)
        """;

    /// <summary>
    /// Adds a background job that sends the commands that <see cref="EnqueueAsync"/> writes to the outbox table. Call it in every process
    /// of the book.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="dataSource">The application's database; null to take it from the container. The book does not dispose it.</param>
    /// <param name="table">The name of the table. No other book may use it.</param>
    /// <param name="schema">Its schema; null for the search path.</param>
    public static DaybookBuilder AddPostgresOutbox(
        this DaybookBuilder builder, NpgsqlDataSource? dataSource = null, string table = DefaultTable, string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var name = PostgresOutboxTable.NameOf(table, schema);
        if (dataSource is not null)
            OutboxTables.Register(builder, Name, new PostgresOutboxTable(dataSource, name, builder));
        else
            OutboxTables.Register(builder, Name, all => new PostgresOutboxTable(Registered(all), name, builder), null);
        return builder;

        static NpgsqlDataSource Registered(IServiceProvider services) => services.GetRequiredService<NpgsqlDataSource>();
    }

    /// <summary>Writes a command to the outbox. It is sent exactly once if the transaction commits, and never otherwise.</summary>
    /// <param name="transaction">An open transaction in the outbox's database.</param>
    /// <param name="book">The book, or a tenant's view of it.</param>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id; null for a new one. Pass the same id if you repeat a transaction whose commit may have succeeded.</param>
    /// <param name="options">Its user, correlation and other options.</param>
    /// <param name="cancellationToken">Cancels the insert.</param>
    /// <exception cref="DaybookException">The command is invalid, or the book has no outbox in this database. Nothing was written.
    /// </exception>
    public static async ValueTask<QueuedCommand> EnqueueAsync(
        this NpgsqlTransaction transaction, IDaybook book, object command, CommandId? id = null, CommandOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var draft = new OutboxDraft(book, Name, command, id, options);
        var (table, content) = ((PostgresOutboxTable)draft.Table, await draft.SealAsync(cancellationToken).ConfigureAwait(false));
        (draft.Key, var transactionId) = await table.InsertAsync(transaction, content, draft.AllowsKeyPrefix, cancellationToken)
            .ConfigureAwait(false);
        draft.Announce(); // Npgsql does not report the commit
        return draft.ToQueued(async token =>
        {
            var hasRolledBack = await table.HasRolledBackAsync(transactionId, token).ConfigureAwait(false);
            draft.HasRolledBack = hasRolledBack == true;
            return hasRolledBack is not null;
        });
    }
}
