using System.Data.Common;
using System.Globalization;
using Daybook.Postgres;

namespace Daybook.Cli.Books;

/// <summary>The keys of an address that set <see cref="PostgresOptions"/>. Case, spaces and underscores in them do not matter.</summary>
internal static class StoreKeys
{
    /// <summary>Npgsql has a key <c>Timeout</c> for connecting, so that option has another name here.</summary>
    private static readonly Dictionary<string, Func<PostgresOptions, string, PostgresOptions>> s_setters =
        new(StringComparer.OrdinalIgnoreCase)
        {
            ["RequiresFsync"] = (options, value) => options with { RequiresFsync = bool.Parse(value) },
            ["SynchronousFailover"] = (options, value) => options with { SynchronousFailover = bool.Parse(value) },
            ["MigratesSchema"] = (options, value) => options with { MigratesSchema = bool.Parse(value) },
            ["LeaseTime"] = (options, value) => options with { LeaseTime = Seconds(value) },
            ["StoreTimeout"] = (options, value) => options with { Timeout = Seconds(value) },
        };

    /// <summary>Removes these keys, and returns the options that they set.</summary>
    /// <exception cref="FormatException">A value is not valid.</exception>
    public static PostgresOptions TakeFrom(DbConnectionStringBuilder keys)
    {
        var options = new PostgresOptions();
        foreach (var key in keys.Keys.Cast<string>().ToList())
        {
            if (!s_setters.TryGetValue(string.Concat(key.Where(c => c is not (' ' or '_'))), out var set))
                continue;
            options = set(options, (string)keys[key]);
            keys.Remove(key);
        }
        return options;
    }

    private static TimeSpan Seconds(string value) => TimeSpan.FromSeconds(double.Parse(value, CultureInfo.InvariantCulture));
}
