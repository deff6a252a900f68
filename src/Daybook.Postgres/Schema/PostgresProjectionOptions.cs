using System.Globalization;
using System.Text;
using System.Text.Json;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>
/// Options for storing read models in PostgreSQL, set by <c>UsePostgresProjections</c>. They are copied when the store is created.
/// </summary>
public sealed record PostgresProjectionOptions
{
    /// <summary>The maximum length of a schema name: 40 characters.</summary>
    public const int MaxSchemaLength = SchemaName.MaxLength;

    /// <summary>The smallest <c>Maximum Pool Size</c> allowed in the connection string: 2 connections.</summary>
    /// <remarks>
    /// One connection listens for operator requests, and one reads and writes. A small pool makes projections and queries wait for each
    /// other. A projection uses one connection per busy partition, and by default all projections and queries share 20.
    /// </remarks>
    public const int MinPoolSize = 2;

    /// <summary>The Npgsql connection string: <c>Host=…;Database=…;Username=…;Password=…</c>. Required. Not part of
    /// <see cref="ToString"/>.</summary>
    public required string ConnectionString { get; init; }

    /// <summary>
    /// The application's data source. If set, it supplies the connections, and <see cref="ConnectionString"/> only describes it. Daybook
    /// does not dispose of it. Default null.
    /// </summary>
    public NpgsqlDataSource? DataSource { get; init; }

    /// <summary>
    /// The PostgreSQL schema for the read models; each book needs its own. Letters a-z, digits and underscores, starting with a letter, at
    /// most <see cref="MaxSchemaLength"/>; reserved words of SQL are allowed. Created if it does not exist and the user has the right.
    /// Default <c>daybook</c>.
    /// </summary>
    public string Schema { get; init; } = "daybook";

    /// <summary>
    /// The JSON options for documents. Decimals are always exact. Default: System.Text.Json's defaults. Changing them may make existing
    /// documents unreadable, in which case the projection needs a new version.
    /// </summary>
    public JsonSerializerOptions Json { get; init; } = JsonSerializerOptions.Default;

    /// <summary>
    /// Whether each transaction waits for its commit to be flushed to disk. If false, a server crash may undo the latest read model updates
    /// and their checkpoints, and Daybook applies those events again. Ownership changes and explicit flushes always wait. Default false.
    /// </summary>
    public bool SynchronousCommit { get; init; }

    /// <summary>
    /// The maximum number of retries for a batch that conflicts with another batch over a row. Zero disables retries. Default 10.
    /// </summary>
    public int ConflictRetries { get; init; } = 10;

    /// <summary>
    /// The fraction of one processor that a node's rebuilds may use together, above 0 and up to 1. A smaller value slows live projections
    /// less. Default 0.25.
    /// </summary>
    public double RebuildShare { get; init; } = 0.25;

    /// <summary>
    /// The scheduler that runs continuations and monitors projection rebuilds. Default: the thread pool, or the book's scheduler.
    /// </summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>The pool of the book that these read models are stored with; null if they have their own.</summary>
    internal ConnectionPool? Pool { get; init; }

    /// <summary>What the connections come from.</summary>
    internal object Origin => (object?)DataSource ?? ConnectionString;

    /// <summary>Validates the options.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public void Validate()
    {
        Require(!string.IsNullOrWhiteSpace(ConnectionString), nameof(ConnectionString), "must be an Npgsql connection string");
        Require(SchemaName.IsValid(Schema), nameof(Schema), $"is '{Schema}'; {SchemaName.Rule}");
        Require(Json is not null, nameof(Json), "is null; leave it out for the defaults");
        Require(Scheduler is not null, nameof(Scheduler), "is null; leave it out for the thread pool");
        Require(ConflictRetries >= 0, nameof(ConflictRetries), "must not be negative");
        Require(RebuildShare is > 0 and <= 1, nameof(RebuildShare), "must be more than 0 and at most 1");
        ConnectionStrings.Check(Parse(), nameof(PostgresProjectionOptions), MinPoolSize);
    }

    /// <summary>The connection string, with this sink's defaults for settings that it does not contain.</summary>
    internal NpgsqlConnectionStringBuilder Parse()
    {
        var source = ConnectionStrings.Parse(ConnectionString, nameof(PostgresProjectionOptions));
        if (!source.ShouldSerialize(ConnectionStrings.MaxAutoPrepare)) // ContainsKey is true for every keyword that Npgsql knows
            source.MaxAutoPrepare = 100;
        return source;
    }

    /// <summary>The supervisor and the watch borrow nothing, nor do the uses' own places. In a pool whose size the application has chosen,
    /// those are a writer and a reader of checkpoints.</summary>
    internal PoolPlan PlanPool()
    {
        var settings = Parse();
        var isSized = PoolPlan.IsSized(settings);
        return new(settings, () => DataSource is { } given ? new ApplicationSource(given) : new OwnSource(Source()),
            new(null, Schema, null), Math.Max(0, PoolPlan.SizeOf(settings) - (isSized ? 4 : 7)))
        {
            LimitsQueries = !isSized,
            Origin = isSized ? null : Origin,
            Spares = isSized && DataSource is not null ? SpareConnections.Size : 0,
            Scheduler = Scheduler,
        };
    }

    /// <summary>A data source for the connection string.</summary>
    internal NpgsqlDataSource Source()
    {
        var settings = ConnectionStrings.WithIdleLimit(Parse());
        settings.MaxPoolSize = PoolPlan.SizeOf(settings);
        if (settings.MaxPoolSize == MinPoolSize && settings.MinPoolSize <= MinPoolSize)
            settings.MaxPoolSize++; // to end the transaction that the only writer waits for
        return ConnectionStrings.Build(settings, nameof(PostgresProjectionOptions));
    }

    private bool PrintMembers(StringBuilder text)
    {
        text.Append(CultureInfo.InvariantCulture, $"{nameof(ConnectionString)} = (not shown), {nameof(Schema)} = {Schema}");
        text.Append(CultureInfo.InvariantCulture,
            $", {nameof(SynchronousCommit)} = {SynchronousCommit}, {nameof(ConflictRetries)} = {ConflictRetries}");
        text.Append(CultureInfo.InvariantCulture, $", {nameof(RebuildShare)} = {RebuildShare}");
        return true;
    }

    private static void Require(bool holds, string option, string rule)
    {
        if (!holds)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{nameof(PostgresProjectionOptions)}.{option} {rule}.");
    }
}
