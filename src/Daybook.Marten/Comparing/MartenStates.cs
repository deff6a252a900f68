using JasperFx.Events;
using Marten;
using Marten.Events;
using Marten.Services;
using Marten.Storage;
using Npgsql;

namespace Daybook.Marten;

/// <summary>
/// Marten's states of one aggregate in one database, as JSON. Documents are read with SQL, because a session would create a missing table,
/// and would lose the members that the serializer writes but cannot set.
/// </summary>
internal sealed class MartenStates<TMarten>(IDocumentStore marten, IMartenDatabase database, NpgsqlConnection connection, string? select)
    : IAsyncDisposable
    where TMarten : class
{
    /// <summary>What Marten records as the type of a stream that is started for the aggregate.</summary>
    public string Alias { get; } = ((EventGraph)marten.Options.Events).AggregateAliasFor(typeof(TMarten));

    /// <summary>Whether there is a table of documents whose ids can be those of streams.</summary>
    public bool HasDocuments => select is not null;

    public static async Task<MartenStates<TMarten>> OpenAsync(
        IDocumentStore marten, IMartenDatabase database, CancellationToken cancellationToken)
    {
        var connection = database.CreateConnection();
        try
        {
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            return new(marten, database, connection, await SelectAsync(marten, connection, cancellationToken).ConfigureAwait(false));
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <returns>Null if the stream has no document, or a soft-deleted one.</returns>
    public async Task<string?> DocumentAsync(SourceStream stream, CancellationToken cancellationToken)
    {
        if (select is null)
            return null;
        await using var command = new NpgsqlCommand(select, connection);
        command.Parameters.Add(new NpgsqlParameter { Value = stream.Id });
        command.Parameters.Add(new NpgsqlParameter { Value = stream.TenantId });
        return (string?)await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null if the events delete the aggregate or do not create it, or if the stream is archived.</returns>
    public async Task<string?> AggregateAsync(SourceStream stream, CancellationToken cancellationToken)
    {
        await using var session = marten.QuerySession(SessionOptions.ForDatabase(stream.TenantId, database));
        var state = stream.Id is Guid id
            ? await session.Events.AggregateStreamAsync<TMarten>(id, token: cancellationToken).ConfigureAwait(false)
            : await session.Events.AggregateStreamAsync<TMarten>(stream.Key, token: cancellationToken).ConfigureAwait(false);
        return state is null ? null : Serialize(state);
    }

    /// <summary>A state as Marten would store it.</summary>
    public string Serialize(object state) => marten.Options.Serializer().ToJson(state);

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    /// <returns>The statement that selects a document by id and tenant; null if there is no such table.</returns>
    private static async Task<string?> SelectAsync(IDocumentStore marten, NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (marten.Options.AllKnownDocumentTypes().FirstOrDefault(type => type.DocumentType == typeof(TMarten)) is not { } document)
            return null;
        var table = document.TableName.QualifiedName;
        await using var command = new NpgsqlCommand(
            """
            select array(select attname::text from pg_attribute
                where attrelid = to_regclass($1) and (attname <> 'id' or atttypid = $2::regtype))
            """, connection);
        command.Parameters.Add(new NpgsqlParameter { Value = table });
        command.Parameters.Add(
            new NpgsqlParameter { Value = marten.Options.Events.StreamIdentity == StreamIdentity.AsGuid ? "uuid" : "varchar" });
        var columns = (string[])(await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false))!;
        var ofTenant = columns.Contains("tenant_id") ? "tenant_id = $2" : "$2 is not null";
        var isAlive = columns.Contains("mt_deleted") ? "mt_deleted is not true" : "true";
        return columns.Contains("id") ? $"select data::text from {table} where id = $1 and {ofTenant} and {isAlive}" : null;
    }
}
