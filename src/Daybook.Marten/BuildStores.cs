using System.Collections.Concurrent;
using Daybook.Postgres;
using Daybook.Postgres.Schema;
using JasperFx;
using JasperFx.MultiTenancy;
using Marten;
using Marten.Schema;
using Npgsql;

namespace Daybook.Marten;

/// <summary>A Marten store for each build of a projection. They never connect: each session gets the connection of a batch.</summary>
internal sealed class BuildStores(Action<StoreOptions> configure)
{
    private const string NoConnection = "Host=none";
    private static readonly ProjectionSchemas s_none = new("book", "build", "shown");

    private readonly ConcurrentDictionary<ProjectionSchemas, DocumentStore> _stores = new();

    /// <summary>The types that the projection has configured.</summary>
    internal IReadOnlyCollection<Type> DocumentTypes => [.. Documents(s_none).Select(d => d.DocumentType)];

    internal DocumentStore Of(ProjectionSchemas schemas) => _stores.GetOrAdd(schemas, Open);

    /// <summary>Runs Marten's own script. All projections of a book share Marten's functions in its schema, so only one at a time replaces
    /// them.</summary>
    internal async ValueTask CreateAsync(NpgsqlConnection connection, ProjectionSchemas schemas, CancellationToken cancellationToken)
    {
        await using var turn = new NpgsqlCommand($"select pg_advisory_xact_lock(hashtextextended('daybook marten {schemas.Book}', 0))",
            connection);
        await turn.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        var script = Of(schemas).Storage.ToDatabaseScript();
        await using var create = new NpgsqlCommand(Scripts.IsRewritingOff ? Scripts.AsOne(script) : script, connection);
        await create.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Every document that readers see; not what Marten notes beside it, such as the time of writing.</summary>
    internal string RowsOf(ProjectionSchemas schemas) => string.Join(" union all ", Documents(schemas).Select(document =>
    {
        var tenant = document.TenancyStyle == TenancyStyle.Conjoined ? "tenant_id || '/' || " : "";
        var existing = document is DocumentMapping { DeleteStyle: DeleteStyle.SoftDelete } ? " where not mt_deleted" : "";
        return $"select '{document.Alias}/' || {tenant}id::text as key, data as document from {document.TableName.QualifiedName}{existing}";
    }));

    private IReadOnlyList<IDocumentType> Documents(ProjectionSchemas schemas) =>
        ((IDocumentStore)Of(schemas)).Options.AllKnownDocumentTypes();

    private DocumentStore Open(ProjectionSchemas schemas) => DocumentStore.For(options =>
    {
        options.Connection(NoConnection);
        options.DatabaseSchemaName = schemas.Book;
        options.AutoCreateSchemaObjects = AutoCreate.None;
        options.Policies.ForAllDocuments(document => document.DatabaseSchemaName = schemas.Build);
        configure(options);
        options.ConfigurePolly(_ => { }); // Daybook repeats the whole batch; a statement repeated alone would hide why it failed
        options.ConfigureWritePolly(_ => { });
    });
}
