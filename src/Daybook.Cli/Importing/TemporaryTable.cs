using Microsoft.Data.Sqlite;

namespace Daybook.Cli.Importing;

/// <summary>Keys and values in a temporary SQLite database, which is deleted even if the process is killed.</summary>
internal sealed class TemporaryTable : IDisposable
{
    /// <summary>One transaction that never ends lets SQLite write pages only when its cache is full.</summary>
    private const string Setup = """
        PRAGMA journal_mode = OFF; PRAGMA cache_size = -8192;
        CREATE TABLE map (key TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID; BEGIN
        """;

    private readonly SqliteConnection _connection = new("Data Source=;Pooling=false");
    private readonly Dictionary<string, SqliteCommand> _commands = [];

    public TemporaryTable()
    {
        _connection.Open();
        Guard(Command(Setup).ExecuteNonQuery);
    }

    public byte[]? Find(string key) => (byte[]?)Guard(Command("SELECT value FROM map WHERE key = $key", key).ExecuteScalar);

    /// <summary>Sets the value of a key; null removes the key.</summary>
    public void Write(string key, byte[]? value) => Guard((value is null
        ? Command("DELETE FROM map WHERE key = $key", key)
        : Command("INSERT OR REPLACE INTO map VALUES ($key, $value)", key, value)).ExecuteNonQuery);

    public IEnumerable<(string Key, byte[] Value)> InOrder()
    {
        using var rows = Guard(Command("SELECT key, value FROM map ORDER BY key").ExecuteReader);
        while (Guard(rows.Read))
            yield return (rows.GetString(0), (byte[])rows.GetValue(1));
    }

    public void Dispose()
    {
        foreach (var command in _commands.Values)
            command.Dispose();
        _connection.Dispose();
    }

    private static T Guard<T>(Func<T> run)
    {
        try
        {
            return run();
        }
        catch (SqliteException e)
        {
            var variable = OperatingSystem.IsWindows() ? "TMP" : "TMPDIR";
            throw new IOException($"A temporary file cannot be used. Set {variable} to a folder with enough free space. {e.Message}", e);
        }
    }

    private SqliteCommand Command(string sql, params ReadOnlySpan<object> values)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
            _commands[sql] = command = new SqliteCommand(sql, _connection);
            for (var i = 0; i < values.Length; i++)
                command.Parameters.AddWithValue(i == 0 ? "$key" : "$value", null);
        }
        for (var i = 0; i < values.Length; i++)
            command.Parameters[i].Value = values[i];
        return command;
    }
}
