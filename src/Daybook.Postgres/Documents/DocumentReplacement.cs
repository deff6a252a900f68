using System.Buffers;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Documents;

/// <summary>Stores refolded documents in one transaction. It writes only the rows that differ.</summary>
internal sealed class DocumentReplacement<TDocument>(PostgresDatabase database, DocumentTarget<TDocument> target)
    where TDocument : class
{
    private const int DocumentsPerStatement = 1024;

    /// <inheritdoc cref="DocumentReplacer{TDocument}"/>
    internal async ValueTask RunAsync(Func<ReadModelProgress, ValueTask<DocumentRange<TDocument>>> finish, CancellationToken token) =>
        await database.InTransactionAsync(
            isDurable: true,
            async connection =>
            {
                var progress = await new ProgressCommands(target.Build, database.Schema).HoldAsync(connection, token).ConfigureAwait(false);
                await WriteAsync(connection, await finish(progress).ConfigureAwait(false), token).ConfigureAwait(false);
                return true;
            },
            token, target.Build.Projection.Name).ConfigureAwait(false);

    private Task<int> DeleteAsync(NpgsqlConnection connection, DocumentRange<TDocument> range, CancellationToken token) =>
        range.Keys is { } keys
            ? connection.ExecuteAsync(
                $"delete from {target.Table} where key = any($1)", token, (object)keys.Except(range.Documents.Keys).ToArray())
            : connection.ExecuteAsync(
                $"""
                delete from {target.Table} t
                where key >= $1 and ($2 = '' or key < $2) and not exists (select from unnest($3) as n (key) where n.key = t.key)
                """,
                token, range.From, range.Before ?? "", range.Documents.Keys.ToArray());

    /// <summary>Documents are compared as text, because <c>jsonb</c> takes 1.0 and 1.00 for equal.</summary>
    private async Task WriteAsync(NpgsqlConnection connection, DocumentRange<TDocument> range, CancellationToken token)
    {
        await DeleteAsync(connection, range, token).ConfigureAwait(false);
        var buffer = new ArrayBufferWriter<byte>();
        foreach (var some in range.Documents.Chunk(DocumentsPerStatement))
        {
            var documents = some.Column(each => target.Write(each.Value, buffer));
            documents.NpgsqlDbType = NpgsqlDbType.Array | NpgsqlDbType.Jsonb;
            var upsert = new NpgsqlBatchCommand(
                $"""
                insert into {target.Table} (key, document) select * from unnest($1, $2) as n (key, document)
                where not exists (select from {target.Table} t where t.key = n.key and t.document::text = n.document::text)
                on conflict (key) do update set document = excluded.document
                """)
            {
                Parameters = { some.Column(each => each.Key), documents },
            };
            await connection.ExecuteAsync(upsert, token).ConfigureAwait(false);
        }
    }
}
