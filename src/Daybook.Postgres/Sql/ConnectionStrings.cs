using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>Parses and checks the connection string of an options class. No message repeats a password.</summary>
internal static class ConnectionStrings
{
    internal const string MaxAutoPrepare = "Max Auto Prepare";

    private const int IdleSeconds = 30;
    private const int KeepaliveSeconds = 30;
    private const int KeepaliveRetrySeconds = 5;

    private static readonly string[] s_keepaliveKeys = ["Keepalive", "TCP Keepalive", "TCP Keepalive Time", "TCP Keepalive Interval"];

    /// <param name="text">The connection string.</param>
    /// <param name="options">The name of the options class, for messages.</param>
    internal static NpgsqlConnectionStringBuilder Parse(string text, string options)
    {
        try
        {
            var settings = new NpgsqlConnectionStringBuilder(text);
            settings.ApplicationName ??= "daybook";
            return WithKeepalives(settings);
        }
        catch (Exception error) when (error is ArgumentException or FormatException)
        {
            throw Invalid(text, options, error);
        }
    }

    /// <summary>Turns TCP keepalives on, unless the application has chosen its own. Gateways forget idle connections and then drop their
    /// packets, so the next statement would wait for its whole timeout. A Unix socket has no such option.</summary>
    internal static NpgsqlConnectionStringBuilder WithKeepalives(NpgsqlConnectionStringBuilder settings)
    {
        var hosts = settings.Host?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        if (!s_keepaliveKeys.Any(settings.ShouldSerialize) && !hosts.Any(host => Path.IsPathRooted(host) || host.StartsWith('@')))
            (settings.TcpKeepAlive, settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) =
                (true, KeepaliveSeconds, KeepaliveRetrySeconds);
        return settings;
    }

    /// <summary>Closes idle connections soon, unless the application has chosen otherwise. A new owner needs as many as the old one.
    /// </summary>
    internal static NpgsqlConnectionStringBuilder WithIdleLimit(NpgsqlConnectionStringBuilder settings)
    {
        if (!settings.ShouldSerialize("Connection Idle Lifetime") && !settings.ShouldSerialize("Connection Pruning Interval"))
            settings.ConnectionIdleLifetime = IdleSeconds;
        return settings;
    }

    internal static void Check(NpgsqlConnectionStringBuilder settings, string options, int minPoolSize)
    {
        var fault = settings switch
        {
            { Host: null or "" } => "names no Host",
            { Port: <= 0 or > 65_535 } => "has a Port that is not between 1 and 65535",
            { Pooling: true } when settings.MaxPoolSize < minPoolSize =>
                $"has Maximum Pool Size={settings.MaxPoolSize}; at least {minPoolSize} connections are required, and one per busy " +
                "projection is recommended",
            _ => null,
        };
        if (fault is not null)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{options}.ConnectionString {fault}.");
    }

    internal static NpgsqlDataSource Build(NpgsqlConnectionStringBuilder settings, string options)
    {
        try
        {
            return new NpgsqlDataSourceBuilder(settings.ConnectionString).Build();
        }
        catch (Exception error) when (error is ArgumentException or FormatException or NotSupportedException or InvalidOperationException)
        {
            throw Invalid(settings.ConnectionString, options, error);
        }
    }

    /// <summary>The database and its server, for messages.</summary>
    internal static string Describe(NpgsqlConnectionStringBuilder settings) =>
        $"'{settings.Database ?? settings.Username}' at {settings.Host}" +
        (settings.Host?.Split(',')[^1].Split(':') is [_, _] ? "" : $":{settings.Port}"); // a host may have its own port

    // Text that Npgsql does not understand may be the rest of an unquoted password, so the message repeats neither the string nor Npgsql's
    // error.
    private static DaybookException Invalid(string text, string options, Exception error)
    {
        if (text.Split(';').Any(part => part.Split('=')[0].Trim().Equals("Schema", StringComparison.OrdinalIgnoreCase)))
            return new DaybookException(ErrorCode.InvalidArgument,
                $"{options}.ConnectionString has the key Schema, which Npgsql does not support. Set {options}.Schema instead.");
        var hasSecret = text.Contains("pass", StringComparison.OrdinalIgnoreCase)
            || text.Contains("pwd", StringComparison.OrdinalIgnoreCase)
            || text.Contains("://", StringComparison.Ordinal);
        return new DaybookException(ErrorCode.InvalidArgument,
            $"{options}.ConnectionString is not a valid Npgsql connection string; write Host=…;Database=…;Username=…;Password=…" +
            (hasSecret ? ". Quote a password that contains ';', '=' or quotation marks." : $": {error.Message}"), hasSecret ? null : error);
    }
}
