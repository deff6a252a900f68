using Daybook.Diagnostics;
using Daybook.Postgres.Pooling;

namespace Daybook.Postgres.Store;

/// <summary>The pools of a book's store.</summary>
internal static class StorePools
{
    /// <summary>Two each for leases and appends, since one may hang; the supervisor, a check and the watch; five own places.</summary>
    private const int BookPlaces = 12;

    internal static PoolPlan Of(PostgresOptions options)
    {
        var settings = options.DataSource is null ? StoreSource.SettingsOf(options) : options.Parse();
        var size = PoolPlan.SizeOf(settings);
        var isSized = PoolPlan.IsSized(options.Parse());
        return new(settings, () => options.DataSource is { } given ? new ApplicationSource(given) : new StoreSource(options),
            new(options.StoreSchema.Name, options.Schema, options.KeysSchema), Math.Max(size - BookPlaces, Math.Clamp(size - 9, 0, 3)))
        {
            Patience = options.LeaseTime,
            LimitsQueries = options.DataSource is null || !isSized,
            Origin = isSized ? null : (object?)options.DataSource ?? options.ConnectionString,
            Spares = isSized && options.DataSource is not null ? SpareConnections.Size : 0,
            Scheduler = options.Scheduler,
            Logger = options.Logging.CreateSafeLogger("Daybook.Postgres.Store"),
        };
    }

    /// <summary>The plan of the pool that all parts of a book share.</summary>
    internal static PoolPlan OfBook(PostgresOptions options) => Of(options) with
    {
        LimitsFollowers = options.Parse() is { MinPoolSize: 0 } settings && !PoolPlan.IsSized(settings),
    };
}
