using Daybook.Postgres.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Daybook.EntityFrameworkCore;

/// <summary>How a context reaches its outbox table. Different addresses can lead to one table, as through a pooler.</summary>
internal sealed record TableAddress(string Database, string Table, string? Connection)
{
    public static TableAddress Of(DbContext context)
    {
        var (entity, connection) = (EntityOutboxTable.RowsOf(context).EntityType, context.Database.GetDbConnection());
        var isSqlite = context.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite"; // all its databases are called "main"
        return new(isSqlite ? connection.ConnectionString : connection.Database,
            context.GetService<ISqlGenerationHelper>().DelimitIdentifier(entity.GetTableName()!, entity.GetSchema()),
            context.Database.GetConnectionString());
    }

    /// <summary>Asks PostgreSQL which table it is. With other providers, only the names are known.</summary>
    public string Identify(DbContext context) => context.Database.ProviderName != "Npgsql.EntityFrameworkCore.PostgreSQL"
        ? $"{Database}/{Table}"
        : context.Database.SqlQueryRaw<string>(TableIdentity.Query("{0}"), Table).AsEnumerable().Single();
}
