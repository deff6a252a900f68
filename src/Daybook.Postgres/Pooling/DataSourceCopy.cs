using System.Reflection;
using System.Runtime.CompilerServices;
using Npgsql;

namespace Daybook.Postgres.Pooling;

/// <summary>
/// Makes a second pool with everything that a data source was built with: certificates, password provider, initializer and type mappings.
/// Npgsql's public <c>CloneWith</c> loses most of that, and makes a pool for each password. So this uses internal members, which
/// Npgsql 10 and 11 have.
/// </summary>
internal static class DataSourceCopy
{
    private const string Configuration = "Npgsql.NpgsqlDataSourceConfiguration, Npgsql";
    private const string Pool = "Npgsql.PoolingDataSource, Npgsql";
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Why the running version of Npgsql allows no copy; null if it does.</summary>
    internal static string? ObstacleOf(NpgsqlDataSource source)
    {
        try
        {
            _ = (SettingsOf(source), ConfigurationOf(source), PasswordOf(source));

            // Calling a constructor would start a periodic password provider.
            Type[] parameters = [typeof(NpgsqlConnectionStringBuilder), Type.GetType(Configuration, throwOnError: true)!];
            _ = Type.GetType(Pool, throwOnError: true)!.GetConstructor(AnyInstance, parameters)
                ?? throw new MissingMethodException(Pool, ".ctor");
            _ = typeof(NpgsqlMultiHostDataSource).GetConstructor(AnyInstance, parameters)
                ?? throw new MissingMethodException(nameof(NpgsqlMultiHostDataSource), ".ctor");
            return null;
        }
        catch (Exception error) when (error is MissingMemberException or TypeLoadException)
        {
            return $"Daybook cannot copy a data source of this version of Npgsql ({error.Message})";
        }
    }

    internal static NpgsqlDataSource Create(NpgsqlDataSource source, int size, int idleSeconds)
    {
        var settings = new NpgsqlConnectionStringBuilder(SettingsOf(source).ConnectionString)
        {
            MinPoolSize = 0, MaxPoolSize = size, ConnectionIdleLifetime = idleSeconds, ConnectionPruningInterval = idleSeconds,
        };
        return settings.Host!.Contains(',', StringComparison.Ordinal)
            ? NewHosts(settings, ConfigurationOf(source))
            : (NpgsqlDataSource)NewPool(settings, ConfigurationOf(source));
    }

    /// <summary>The application may have set <see cref="NpgsqlDataSource.Password"/> since the copy was made.</summary>
    internal static void CopyPassword(NpgsqlDataSource source, NpgsqlDataSource copy)
    {
        if (PasswordOf(source) is { } password)
            PasswordOf(copy) = password;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Settings")]
    private static extern NpgsqlConnectionStringBuilder SettingsOf(NpgsqlDataSource source);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Configuration")]
    [return: UnsafeAccessorType(Configuration)]
    private static extern object ConfigurationOf(NpgsqlDataSource source);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_password")]
    private static extern ref string? PasswordOf(NpgsqlDataSource source);

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    [return: UnsafeAccessorType(Pool)]
    private static extern object NewPool(NpgsqlConnectionStringBuilder settings, [UnsafeAccessorType(Configuration)] object configuration);

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern NpgsqlMultiHostDataSource NewHosts(
        NpgsqlConnectionStringBuilder settings, [UnsafeAccessorType(Configuration)] object configuration);
}
