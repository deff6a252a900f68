using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Daybook.Postgres;

// These overloads have a lower priority, so that a null literal still means what it means without them.
public static partial class PostgresBuilderExtensions
{
    /// <summary>Stores the whole book in the database of the <see cref="NpgsqlDataSource"/> that is registered in the host's container
    /// without a key, for example by Aspire's <c>AddNpgsqlDataSource</c>. If there is none, the host fails to start.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    [OverloadResolutionPriority(-1)]
    public static DaybookBuilder UsePostgres(this DaybookBuilder builder, Func<PostgresOptions, PostgresOptions>? with = null) =>
        builder.UsePostgres(Registered, with);

    /// <summary>Stores the whole book in the database of a data source from the host's container, such as a keyed one.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="dataSource">Returns the data source, which the book does not dispose of. It is called once, before the book opens.
    /// </param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    [OverloadResolutionPriority(-1)]
    public static DaybookBuilder UsePostgres(
        this DaybookBuilder builder, Func<IServiceProvider, NpgsqlDataSource> dataSource,
        Func<PostgresOptions, PostgresOptions>? with = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(dataSource);
        var options = Apply(with, new PostgresOptions());
        if (options.ConnectionString is not null || options.DataSource is not null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "This overload of UsePostgres takes the data source from the container, so the options must not name a database. Pass " +
                "the connection string or the data source as the first argument instead.");
        options.ValidateWithoutConnection();
        var source = ((IStorageBuilder)builder).FromServices(dataSource);
        return UseStore(builder, options, given =>
        {
            var connected = given with { DataSource = source() };
            connected.Validate();
            return connected;
        });
    }

    /// <summary>Keeps read models in the database of the <see cref="NpgsqlDataSource"/> that is registered in the host's container without
    /// a key. If there is none, the host fails to start.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    [OverloadResolutionPriority(-2)]
    public static TBuilder UsePostgresProjections<TBuilder>(
        this TBuilder builder, Func<PostgresProjectionOptions, PostgresProjectionOptions>? with = null)
        where TBuilder : IStorageBuilder => builder.UsePostgresProjections(Registered, with);

    /// <summary>Keeps read models in the database of a data source from the host's container, such as a keyed one.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="dataSource">Returns the data source, which the book does not dispose of. It is called once, before the book opens.
    /// </param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    [OverloadResolutionPriority(-2)]
    public static TBuilder UsePostgresProjections<TBuilder>(
        this TBuilder builder, Func<IServiceProvider, NpgsqlDataSource> dataSource,
        Func<PostgresProjectionOptions, PostgresProjectionOptions>? with = null)
        where TBuilder : IStorageBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(dataSource);
        var source = builder.FromServices(dataSource);
        builder.ChooseProjectionSink(token =>
        {
            var options = new PostgresProjectionOptions { ConnectionString = source().ConnectionString, DataSource = source() };
            return OpenAsync(with is null ? options : with(options), builder.Scheduler, token);
        });
        return builder;
    }

    private static NpgsqlDataSource Registered(IServiceProvider services) => services.GetRequiredService<NpgsqlDataSource>();
}
