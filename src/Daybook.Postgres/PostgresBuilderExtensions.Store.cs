using Daybook.Postgres.Coordination;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Store;
using Daybook.Postgres.Subjects;
using Microsoft.Extensions.Configuration;
using Npgsql;

namespace Daybook.Postgres;

public static partial class PostgresBuilderExtensions
{
    /// <summary>
    /// Stores events, read models and the book's other data in one PostgreSQL database. Opening the book creates or migrates its schemas.
    /// </summary>
    /// <remarks>
    /// That includes leases and the encryption keys of personal data. Call <c>UsePostgresProjections</c> or <c>UseSubjectKeys</c>
    /// afterwards to store read models or keys elsewhere.
    /// </remarks>
    /// <param name="builder">The book.</param>
    /// <param name="connectionString">The Npgsql connection string.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    /// <example>
    /// <code>
    /// host.AddDaybook(book =&gt; book.UsePostgres(connectionString).AddHandlersFrom&lt;Transfer&gt;());
    /// </code>
    /// </example>
    public static DaybookBuilder UsePostgres(
        this DaybookBuilder builder, string connectionString, Func<PostgresOptions, PostgresOptions>? with = null) =>
        builder.UsePostgres(Apply(with, new PostgresOptions { ConnectionString = connectionString }));

    /// <summary>
    /// Stores events and read models in PostgreSQL, using a named connection string from the application's configuration.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="configuration">The application's configuration.</param>
    /// <param name="name">The name in the section <c>ConnectionStrings</c>.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such connection string, or an option is
    /// wrong.</exception>
    public static DaybookBuilder UsePostgres(
        this DaybookBuilder builder, IConfiguration configuration, string name, Func<PostgresOptions, PostgresOptions>? with = null) =>
        builder.UsePostgres(Named(configuration, name), with);

    /// <summary>
    /// Stores events and read models in PostgreSQL, using the given data source. Daybook does not dispose of the data source.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="dataSource">Supplies the connections.</param>
    /// <param name="with">Sets further options; null for the defaults.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public static DaybookBuilder UsePostgres(
        this DaybookBuilder builder, NpgsqlDataSource dataSource, Func<PostgresOptions, PostgresOptions>? with = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return builder.UsePostgres(Apply(with, new PostgresOptions { DataSource = dataSource }));
    }

    /// <summary>Stores events and read models in PostgreSQL, using the connection string or data source in the options.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public static DaybookBuilder UsePostgres(this DaybookBuilder builder, PostgresOptions options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return UseStore(builder, options, connect: static given => given);
    }

    /// <summary>Chooses all stores. <paramref name="connect"/> completes the options when the book opens.</summary>
    private static DaybookBuilder UseStore(DaybookBuilder builder, PostgresOptions options, Func<PostgresOptions, PostgresOptions> connect)
    {
        options = options with { Guard = new SharedGuard(options.Time) };
        var pool = new Lazy<ConnectionPool>(() => BookPools.Of(builder).OfStore = new(StorePools.OfBook(OfBook())));
        return builder
            .UseLedgers(async token => await PostgresLedgerStore.OpenAsync(Pooled(), token).ConfigureAwait(false))
            .UseCoordinator(async token => await PostgresCoordinator.OpenAsync(Pooled(), token).ConfigureAwait(false))
            .UseSubjectKeysByDefault(new PostgresSubjectKeyStore(options.KeysSchema, pool) { Store = options.StoreSchema })
            .UseProjectionSink(token => OpenAsync(ReadModelsOf(Pooled()), builder, token));

        PostgresOptions Pooled() => OfBook() with { Pool = pool.Value };

        PostgresOptions OfBook() =>
            connect(options) with { Scheduler = builder.Scheduler, Logging = ((IStorageBuilder)builder).Logging ?? options.Logging };
    }

    private static PostgresOptions Apply(Func<PostgresOptions, PostgresOptions>? with, PostgresOptions options) =>
        with is null ? options : with(options);

    private static string Named(IConfiguration configuration, string name)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return configuration.GetConnectionString(name) is { Length: > 0 } found ? found
            : throw new DaybookException(ErrorCode.InvalidArgument, name.Contains('=', StringComparison.Ordinal)
                ? "The name of a connection string was expected, but this is a connection string. Pass it without the configuration."
                : $"The configuration has no connection string '{name}'. Set ConnectionStrings:{name}, or the environment variable " +
                    $"ConnectionStrings__{name}.");
    }

    private static PostgresProjectionOptions ReadModelsOf(PostgresOptions options) => new()
    {
        ConnectionString = options.DataSource?.ConnectionString ?? StoreSource.SettingsOf(options).ConnectionString,
        Pool = options.Pool,
        DataSource = options.DataSource,
        Schema = options.Schema,
    };
}
