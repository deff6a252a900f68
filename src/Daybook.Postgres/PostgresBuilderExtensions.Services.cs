using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Daybook.Postgres;

// These overloads have a lower priority, so that a null literal still means what it means without them.
public static partial class PostgresBuilderExtensions
{
    /// <summary>
    /// Stores events and read models in PostgreSQL, using the <see cref="NpgsqlDataSource"/> from dependency injection. The host fails to
    /// start if none is registered.
    /// </summary>
    /// <remarks>Register it without a service key, for example with Aspire's <c>AddNpgsqlDataSource</c>.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    [OverloadResolutionPriority(-1)]
    public static DaybookBuilder UsePostgres(this DaybookBuilder builder, Func<PostgresOptions, PostgresOptions>? with = null) =>
        builder.UsePostgres(Registered, with);

    /// <summary>
    /// Stores events and read models in PostgreSQL, using the data source that your callback resolves from dependency injection.
    /// </summary>
    /// <remarks>Use this overload for a keyed service.</remarks>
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

    /// <summary>
    /// Stores read models in PostgreSQL, using the <see cref="NpgsqlDataSource"/> from dependency injection. The host fails to start if
    /// none is registered.
    /// </summary>
    /// <remarks>Register it without a service key.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    [OverloadResolutionPriority(-2)]
    public static TBuilder UsePostgresProjections<TBuilder>(
        this TBuilder builder, Func<PostgresProjectionOptions, PostgresProjectionOptions>? with = null)
        where TBuilder : IStorageBuilder => builder.UsePostgresProjections(Registered, with);

    /// <summary>Stores read models in PostgreSQL, using the data source that your callback resolves from dependency injection.</summary>
    /// <remarks>Use this overload for a keyed service.</remarks>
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
            return OpenAsync(with is null ? options : with(options), builder, token);
        });
        return builder;
    }

    private static NpgsqlDataSource Registered(IServiceProvider services) => services.GetRequiredService<NpgsqlDataSource>();
}
