using System.Data.Common;
using System.Text.RegularExpressions;
using Daybook.Postgres;
using Daybook.Postgres.Store;
using Daybook.Postgres.Subjects;
using Npgsql;

namespace Daybook.Cli.Books;

/// <summary>
/// A database and a schema in it, written as a URL like those of psql, or as an Npgsql connection string. Both may have the extra key
/// <c>schema</c>, and the <see cref="StoreKeys"/>. No error repeats any part of the text: a password that lacks its escaping can end up in
/// any other part.
/// </summary>
internal sealed partial class PostgresAddress
{
    public const string Form = "postgres://USER@HOST:PORT/DATABASE?schema=NAME";

    private const string SchemaKey = "schema";

    /// <summary>The keys of libpq that Npgsql spells differently, apart from underscores.</summary>
    private static readonly Dictionary<string, string> s_keys = new(StringComparer.OrdinalIgnoreCase)
    {
        ["user"] = "Username", ["dbname"] = "Database", ["connect_timeout"] = "Timeout", ["sslrootcert"] = "Root Certificate",
        ["sslcert"] = "SSL Certificate",
    };

    private PostgresAddress(PostgresOptions options, string? schema) =>
        (Options, Schema) = (schema is null ? options : options with { Schema = schema }, schema);

    public string ConnectionString => Options.ConnectionString!;

    /// <summary>Null if the address names none.</summary>
    public string? Schema { get; }

    /// <summary>The options of a book there.</summary>
    public PostgresOptions Options { get; }

    /// <summary>The keys of personal data, on the primary if there are several hosts.</summary>
    /// <param name="isReadOnly">Whether they are only read, so that nothing is created.</param>
    /// <param name="schema">Their schema; null for that of the book.</param>
    public PostgresSubjectKeyStore OpenKeys(bool isReadOnly, string? schema = null) =>
        new(StoreSource.SettingsOf(Options).ConnectionString, schema ?? Options.KeysSchema) { IsReadOnly = isReadOnly };

    /// <summary>Whether the text is meant as such an address. An existing folder is none, whatever its name.</summary>
    public static bool Matches(string text) => Scheme().IsMatch(text) || (ConnectionKey().IsMatch(text) && !Directory.Exists(text));

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text is malformed.</exception>
    public static PostgresAddress Parse(string text)
    {
        try
        {
            var keys = Scheme().IsMatch(text) ? KeysOfUrl(text) : new DbConnectionStringBuilder { ConnectionString = text };
            var schema = keys.TryGetValue(SchemaKey, out var named) ? (string)named : null;
            keys.Remove(SchemaKey);
            var options = StoreKeys.TakeFrom(keys);
            var connection = new NpgsqlConnectionStringBuilder(keys.ConnectionString);
            return string.IsNullOrEmpty(connection.Host)
                ? throw Invalid("it names no host")
                : new PostgresAddress(options with { ConnectionString = connection.ConnectionString }, schema);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or OverflowException or KeyNotFoundException)
        {
            throw Invalid("it has an unknown key or an invalid value");
        }
    }

    private static DbConnectionStringBuilder KeysOfUrl(string text)
    {
        if (Url().Match(text) is not { Success: true } url)
            throw Invalid("percent-encode '@', '/' and '?' in its user, password and values");
        var keys = new DbConnectionStringBuilder();
        foreach (var key in (string[])["Username", "Password", "Host", "Port", "Database"])
        {
            if (url.Groups[key].Value is { Length: > 0 } value)
                keys[key] = Uri.UnescapeDataString(value);
        }
        foreach (var pair in url.Groups["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (Array.ConvertAll(pair.Split('=', 2), Uri.UnescapeDataString) is not [var key, var value])
                throw Invalid("a parameter has no value");
            keys[s_keys.GetValueOrDefault(key) ?? key.Replace("_", "", StringComparison.Ordinal)] =
                key == "sslmode" ? value.Replace("-", "", StringComparison.Ordinal) : value;
        }
        return keys;
    }

    private static DaybookException Invalid(string why) =>
        new(ErrorCode.InvalidArgument, $"The PostgreSQL address is not valid: {why}. Write {Form}, or an Npgsql connection string.");

    [GeneratedRegex("^postgres(ql)?://", RegexOptions.IgnoreCase)]
    private static partial Regex Scheme();

    [GeneratedRegex(@"(^|;)\s*(host|server|database|username|password|pwd)\s*=", RegexOptions.IgnoreCase)]
    private static partial Regex ConnectionKey();

    /// <summary>Several hosts keep their ports, as Npgsql takes them.</summary>
    [GeneratedRegex("""
        ^\w+://
        ((?<Username>[^:@/?]*) (:(?<Password>[^/?]*))? @)?
        ((?<Host>[^:@/?,]+) :(?<Port>\d+) | (?<Host>[^@/?]*))
        (/(?<Database>[^@?]*))?
        (\?(?<query>[^@]*))?$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Url();
}
