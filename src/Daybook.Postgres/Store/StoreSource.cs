using System.Net.Sockets;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>The connection settings of a book that was given a connection string.</summary>
internal static class StoreSource
{
    /// <summary>With Npgsql's default of 100, a book of many partitions takes every connection of a server with default settings.</summary>
    private const int PoolSize = 20;

    /// <summary>The connection string with Daybook's defaults. No statement leaves session state behind, so none needs a reset.</summary>
    internal static NpgsqlConnectionStringBuilder SettingsOf(PostgresOptions options)
    {
        var settings = options.Parse();
        if (!settings.ShouldSerialize("No Reset On Close"))
            settings.NoResetOnClose = true;
        if (!settings.ShouldSerialize("Maximum Pool Size"))
            settings.MaxPoolSize = Math.Max(PoolSize, settings.MinPoolSize);
        if (settings.Host!.Contains(',', StringComparison.Ordinal))
            settings.TargetSessionAttributes = "primary";
        return settings;
    }

    /// <summary>The same with prepared statements, if the server is reached directly: a pooler in transaction mode may lose them.</summary>
    internal static async ValueTask<NpgsqlConnectionStringBuilder> TunedSettingsOfAsync(
        PostgresOptions options, CancellationToken cancellationToken)
    {
        var settings = SettingsOf(options);
        if (!settings.ShouldSerialize(ConnectionStrings.MaxAutoPrepare))
            settings.MaxAutoPrepare = await IsDirectAsync(options, cancellationToken).ConfigureAwait(false) ? 100 : 0;
        return settings;
    }

    // A pooler gives its clients a made-up process id.
    private static async ValueTask<bool> IsDirectAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        await using var source = ConnectionStrings.Build(SettingsOf(options), nameof(PostgresOptions));
        try
        {
            await using var connection = await source.OpenPrimaryAsync(guard.Token).ConfigureAwait(false);
            return await connection.ScalarAsync("select pg_backend_pid()", guard.Token).ConfigureAwait(false) is int id
                && id == connection.ProcessID;
        }
        catch (Exception error) when (error is NpgsqlException or TimeoutException or IOException or SocketException)
        {
            return false; // the next connection reports why
        }
    }
}
