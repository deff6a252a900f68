using Daybook.Postgres.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Daybook.EntityFrameworkCore;

/// <summary>How a context is configured to reach its outbox table. Different addresses can lead to one table, as through a pooler, and
/// one address to different tables, as with an interceptor.</summary>
internal sealed record TableAddress(string Database, string Table, string? Connection)
{
    public static bool IsSqlite(DbContext context) => context.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite";

    public static TableAddress Of(DbContext context) =>
        new(context.Database.GetDbConnection().Database, TableOf(context), context.Database.GetConnectionString());

    /// <summary>Finds out which table an open connection leads to. PostgreSQL is asked; elsewhere only the names are known.</summary>
    public static async Task<string> IdentifyAsync(DbContext context, bool isAsync, CancellationToken cancellationToken)
    {
        var (connection, table) = (context.Database.GetDbConnection(), TableOf(context));
        if (context.Database.ProviderName != "Npgsql.EntityFrameworkCore.PostgreSQL")
            return $"{(connection.DataSource is "" ? connection.ConnectionString : connection.DataSource)}/{connection.Database}/{table}";
        using var command = connection.CreateCommand();
        var name = command.CreateParameter();
        (command.CommandText, name.Value) = (TableIdentity.Query("$1"), table);
        command.Parameters.Add(name);
        return (string)(isAsync ? await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) : command.ExecuteScalar())!;
    }

    private static string TableOf(DbContext context)
    {
        var entity = EntityOutboxTable.RowsOf(context).EntityType;
        return context.GetService<ISqlGenerationHelper>().DelimitIdentifier(entity.GetTableName()!, entity.GetSchema());
    }
}
