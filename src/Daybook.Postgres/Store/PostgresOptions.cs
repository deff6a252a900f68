using System.Globalization;
using System.Text;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Store;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>Where and how a book is stored in PostgreSQL, set by <c>UsePostgres</c>.</summary>
public sealed record PostgresOptions
{
    /// <summary>The Npgsql connection string: <c>Host=…;Database=…;Username=…;Password=…</c>. Set either this or
    /// <see cref="DataSource"/>. Not part of <see cref="ToString"/>. Default null.</summary>
    public string? ConnectionString { get; init; }

    /// <summary>The application's data source, used instead of <see cref="ConnectionString"/>. The book does not dispose of it. Default
    /// null.</summary>
    public NpgsqlDataSource? DataSource { get; init; }

    /// <summary>
    /// The schema for read models, one per book. Schemas with the suffixes <c>_store</c> and <c>_keys</c> hold events and metadata, and
    /// personal data keys. Up to 40 letters a-z, digits and underscores, starting with a letter. Default <c>daybook</c>.
    /// </summary>
    public string Schema { get; init; } = "daybook";

    /// <summary>Whether opening creates or migrates the store's schema. If false, run the output of <c>daybook schema</c> first.
    /// Default true.</summary>
    public bool MigratesSchema { get; init; } = true;

    /// <summary>
    /// How long a crashed or disconnected process keeps its partitions before a standby can take over. Replicas and silos usually take
    /// over sooner. It also limits how long that process's transactions can block others. From 1 second to 10 minutes. Default 5 s.
    /// </summary>
    public TimeSpan LeaseTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a statement may take. A write that times out may or may not have committed. From 100 milliseconds to 1 hour. Default 15 s.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Whether to assume that a PostgreSQL failover loses no data, so that the book continues even when it cannot verify this. Set it only
    /// if every standby that can be promoted has all acknowledged commits. Default false.
    /// </summary>
    public bool SynchronousFailover { get; init; }

    /// <summary>Whether a server with <c>fsync=off</c> is rejected. Set it to false only for disposable test servers. Default
    /// true.</summary>
    public bool RequiresFsync { get; init; } = true;

    /// <summary>The scheduler for background work. Default: the thread pool, or the book's scheduler.</summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>The clock for lock expiry and timeouts. Default: the system's.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The logger factory. Default: no logging, or the book's logger factory.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;

    /// <summary>For the tool. Opening writes nothing and needs only the right to read, and reads work on a server where writes are unsafe,
    /// such as after a failover that nobody has accepted.</summary>
    internal bool MustExist { get; init; }

    /// <summary>For accepting a loss, which writes to a book that is stopped.</summary>
    internal bool SkipsServerChecks { get; init; }

    /// <summary>Lets a book's ledger store and coordinator check the server together; null outside a book.</summary>
    internal SharedGuard? Guard { get; init; }

    /// <summary>The pool that the parts of a book share; null for a part that is opened alone.</summary>
    internal ConnectionPool? Pool { get; init; }

    /// <summary>The longest that a deferred entry waits for a commit to share, by the system's clock.</summary>
    internal TimeSpan Linger { get; init; } = TimeSpan.FromMilliseconds(10);

    internal SchemaName StoreSchema => new($"{Schema}_store");

    internal string KeysSchema => $"{Schema}_keys";

    /// <summary>Validates the options.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public void Validate()
    {
        Require(DataSource is not null || !string.IsNullOrWhiteSpace(ConnectionString), nameof(ConnectionString),
            $"must be an Npgsql connection string, unless {nameof(DataSource)} is set");
        Require(DataSource is null || ConnectionString is null, nameof(ConnectionString), $"cannot be combined with {nameof(DataSource)}");
        ValidateWithoutConnection();

        var settings = Parse();
        var isMultiplexed = settings.TryGetValue("Multiplexing", out var multiplexing) && multiplexing is true; // Npgsql 11 has no property
        Require(!isMultiplexed, nameof(ConnectionString), "has Multiplexing=true, which hides commit warnings");

        // A data source shares its pool: the ledgers, the leases and the supervisor of read models each keep connections open.
        ConnectionStrings.Check(settings, nameof(PostgresOptions), minPoolSize: DataSource is null ? 4 : 10);
    }

    /// <summary>Checks what is known before a container has supplied the data source.</summary>
    internal void ValidateWithoutConnection()
    {
        Require(SchemaName.IsValid(Schema), nameof(Schema), $"is '{Schema}'; {SchemaName.Rule}");
        Require(!Schema.EndsWith("_store", StringComparison.Ordinal) && !Schema.EndsWith("_keys", StringComparison.Ordinal), nameof(Schema),
            $"is '{Schema}'; names that end in _store or _keys belong to another book");
        Require(LeaseTime >= TimeSpan.FromSeconds(1) && LeaseTime <= TimeSpan.FromMinutes(10), nameof(LeaseTime),
            "must be between 1 second and 10 minutes");
        Require(Timeout >= TimeSpan.FromMilliseconds(100) && Timeout <= TimeSpan.FromHours(1), nameof(Timeout),
            "must be between 100 milliseconds and 1 hour");
        Require(Scheduler is not null, nameof(Scheduler), "is null; leave it out for the thread pool");
        Require(Time is not null, nameof(Time), "is null; leave it out for the system's clock");
        Require(Logging is not null, nameof(Logging), "is null; leave it out to disable logging");
    }

    internal NpgsqlConnectionStringBuilder Parse() =>
        ConnectionStrings.Parse(DataSource?.ConnectionString ?? ConnectionString!, nameof(PostgresOptions));

    private bool PrintMembers(StringBuilder text)
    {
        text.Append(CultureInfo.InvariantCulture, $"{nameof(ConnectionString)} = (not shown), {nameof(Schema)} = {Schema}");
        text.Append(CultureInfo.InvariantCulture, $", {nameof(MigratesSchema)} = {MigratesSchema}, {nameof(LeaseTime)} = {LeaseTime}");
        text.Append(CultureInfo.InvariantCulture, $", {nameof(Timeout)} = {Timeout}, {nameof(RequiresFsync)} = {RequiresFsync}");
        text.Append(CultureInfo.InvariantCulture, $", {nameof(SynchronousFailover)} = {SynchronousFailover}");
        return true;
    }

    private static void Require(bool holds, string option, string rule)
    {
        if (!holds)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{nameof(PostgresOptions)}.{option} {rule}.");
    }
}
