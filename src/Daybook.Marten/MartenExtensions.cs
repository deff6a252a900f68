using Daybook.Postgres;
using JasperFx;
using Marten;

namespace Daybook.Marten;

/// <summary>Extension methods for adding projections that write Marten documents, and for reading those documents.</summary>
public static class MartenExtensions
{
    /// <summary>
    /// Adds a projection that writes Marten documents. Its constructor's arguments come from dependency injection, if available.
    /// </summary>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>: its read models are not in
    /// PostgreSQL, or the projection configures no document type.</exception>
    public static DaybookBuilder AddMartenProjection<TProjection>(this DaybookBuilder builder)
        where TProjection : MartenProjection => builder.AddSchemaProjection<TProjection>();

    /// <summary>Configures a Marten store to read a projection's documents.</summary>
    /// <param name="options">The options of the store; the connection is set by you.</param>
    /// <param name="projection">The projection, of which only the configuration of documents is used.</param>
    /// <param name="schema">The schema of the book's read models, <see cref="PostgresProjectionOptions.Schema"/>.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the projection has no valid attribute, or configures no
    /// document type.</exception>
    /// <remarks>
    /// <para>It always reads the current build, so readers need no change after a rebuild. Call it for several projections of one book to
    /// query them together.</para>
    /// <para>Do not write through this store. It creates no schema objects (<see cref="AutoCreate.None"/>), and the next event or rebuild
    /// would overwrite its changes. Keep your own documents in another store.</para>
    /// </remarks>
    public static StoreOptions ReadProjection(this StoreOptions options, MartenProjection projection, string schema = "daybook")
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(projection);
        var (documents, schemas) = (projection.DocumentTypes, PostgresProjections.SchemasOf(projection, schema));
        options.DatabaseSchemaName = schemas.Book;
        options.AutoCreateSchemaObjects = AutoCreate.None;
        options.Policies.ForAllDocuments(document =>
        {
            if (documents.Contains(document.DocumentType))
                document.DatabaseSchemaName = schemas.Shown;
        });
        projection.Configure(options);
        return options;
    }
}
