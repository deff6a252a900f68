using System.Runtime.CompilerServices;
using Marten;
using Marten.Storage;
using Npgsql;

namespace Daybook.Marten;

/// <summary>A stream of a Marten store.</summary>
/// <param name="TenantId">Its tenant as Marten stores it.</param>
/// <param name="Id">A <see cref="Guid"/> or a string.</param>
/// <param name="Alias">The alias of its aggregate; null if it was started without one.</param>
/// <param name="IsArchived">Whether it is archived, and was not started again.</param>
internal sealed record SourceStream(string TenantId, object Id, string? Alias, bool IsArchived)
{
    private const string DefaultTenant = "*DEFAULT*";

    /// <summary>Its tenant; null for the default one.</summary>
    public string? Tenant => TenantId == DefaultTenant ? null : TenantId;

    /// <summary>Its id as the import writes it.</summary>
    public string Key => Id.ToString()!;

    /// <summary>Reads the streams of a database that have events, on a dedicated connection.</summary>
    public static async IAsyncEnumerable<SourceStream> ReadAllAsync(
        IDocumentStore marten, IMartenDatabase database, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var connection = database.CreateConnection();
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (var lift = new NpgsqlCommand("set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0",
            connection))
            await lift.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        await using var command = new NpgsqlCommand(
            $"""
            select coalesce(tenant_id, '{DefaultTenant}'), id, max(type), bool_and(coalesce(is_archived, false))
            from {marten.Options.Events.DatabaseSchemaName}.mt_streams where version > 0 group by 1, 2 order by 1, 2
            """, connection) { CommandTimeout = 0 };
        await using var rows = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        while (await rows.ReadAsync(cancellationToken).ConfigureAwait(false))
            yield return new SourceStream(rows.GetString(0), rows.GetValue(1), rows.GetValue(2) as string, rows.GetBoolean(3));
    }
}
