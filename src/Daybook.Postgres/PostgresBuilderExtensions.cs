using System.Runtime.CompilerServices;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tables;
using Daybook.Projections;
using Microsoft.Extensions.Configuration;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>Extension methods that store all of a book's data, or only its read models, in PostgreSQL.</summary>
public static partial class PostgresBuilderExtensions
{
    /// <summary>
    /// Keeps read models in PostgreSQL. Opening the book opens the database and creates or migrates its schema. If the database cannot be
    /// reached, the book still opens; its projections retry until the database answers.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="connectionString">The Npgsql connection string.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    public static TBuilder UsePostgresProjections<TBuilder>(
        this TBuilder builder, string connectionString, Func<PostgresProjectionOptions, PostgresProjectionOptions>? with = null)
        where TBuilder : IStorageBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new PostgresProjectionOptions { ConnectionString = connectionString };
        builder.ChooseProjectionSink(token => OpenAsync(with is null ? options : with(options), builder, token));
        return builder;
    }

    /// <summary>Stores read models in PostgreSQL, using a named connection string from the application's configuration.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="configuration">The application's configuration.</param>
    /// <param name="name">The name in the section <c>ConnectionStrings</c>.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such connection string.</exception>
    public static TBuilder UsePostgresProjections<TBuilder>(this TBuilder builder, IConfiguration configuration, string name,
        Func<PostgresProjectionOptions, PostgresProjectionOptions>? with = null)
        where TBuilder : IStorageBuilder => builder.UsePostgresProjections(Named(configuration, name), with);

    /// <summary>Stores read models in PostgreSQL, using the given data source. Daybook does not dispose of the data source.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="dataSource">Supplies the connections.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    [OverloadResolutionPriority(-1)] // a null literal means the connection string
    public static TBuilder UsePostgresProjections<TBuilder>(
        this TBuilder builder, NpgsqlDataSource dataSource, Func<PostgresProjectionOptions, PostgresProjectionOptions>? with = null)
        where TBuilder : IStorageBuilder
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        with ??= options => options;
        return builder.UsePostgresProjections(dataSource.ConnectionString, options => with(options with { DataSource = dataSource }));
    }

    /// <summary>
    /// Adds a projection that maps events to rows of a PostgreSQL table. Its constructor's arguments come from dependency injection, if
    /// available.
    /// </summary>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>:
    /// its read models are not in PostgreSQL.</exception>
    public static DaybookBuilder AddTableProjection<TProjection, TRow>(this DaybookBuilder builder)
        where TProjection : class, ITableProjection<TRow>
        where TRow : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddProjectionWriter<TProjection>((sink, projection) => Postgres<TProjection>(sink).Writer<TRow>(projection));
    }

    /// <summary>
    /// Adds a projection that runs your own SQL. Its constructor's arguments come from dependency injection, if available.
    /// </summary>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>:
    /// its read models are not in PostgreSQL.</exception>
    public static DaybookBuilder AddRawProjection<TProjection>(this DaybookBuilder builder)
        where TProjection : class, IRawProjection
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddProjectionWriter<TProjection>((sink, projection) => Postgres<TProjection>(sink).Writer(projection));
    }

    /// <summary>
    /// Adds a projection that creates and writes its own tables in a dedicated PostgreSQL schema. Its constructor's arguments come from
    /// dependency injection, if available.
    /// </summary>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>: its read models are not in
    /// PostgreSQL.</exception>
    public static DaybookBuilder AddSchemaProjection<TProjection>(this DaybookBuilder builder)
        where TProjection : class, ISchemaProjection
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddProjectionWriter<TProjection>((sink, projection) => Postgres<TProjection>(sink).Writer(projection));
    }

    private static PostgresProjections Postgres<TProjection>(IProjectionSink sink) => sink as PostgresProjections
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"The projection {typeof(TProjection).Name} writes rows in PostgreSQL, but the book's read models are kept " +
            $"by {sink.GetType().Name}: call {nameof(UsePostgresProjections)}.");

    private static async ValueTask<IProjectionSink> OpenAsync(PostgresProjectionOptions options, IStorageBuilder book,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        options = options with { Scheduler = book.Scheduler };
        options.Validate();
        var pools = BookPools.Of(book);
        pools.OfReadModels = null; // of an earlier opening
        var shared = options.Pool ?? pools.Share(options.Origin, new(null, options.Schema, null));
        var sink = new PostgresProjections(options with { Pool = shared });
        pools.OfReadModels = sink.Database.Pool;
        sink.Database.AwaitsBook = true;
        try
        {
            await sink.OpenAsync(cancellationToken).ConfigureAwait(false);
            return sink;
        }
        catch (DaybookException away) when (away.IsTransient)
        {
            return sink; // the book opens without its read models: its projections retry, visibly, until the database answers
        }
        catch
        {
            await sink.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
