using Daybook.Projections;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>A temporary database. SQLite keeps it in memory until it outgrows its cache, and deletes it when it is closed.</summary>
internal sealed class SqliteShelf : IShelfStore
{
    private readonly SqliteSession _session;

    internal SqliteShelf(SqliteProjectionOptions options)
    {
        _session = new(options with { Path = "" }, SqliteOpenMode.ReadWriteCreate);
        _session.Execute("CREATE TABLE shelf (key TEXT PRIMARY KEY, json TEXT NOT NULL)");
        _session.Execute("BEGIN");
    }

    public byte[]? Read(string key)
    {
        var select = _session["SELECT json FROM shelf WHERE key = ?1"].Bind(1, key);
        var json = select.Step() ? select.Utf8(0).ToArray() : null;
        select.Reset();
        return json;
    }

    public void Write(string key, ReadOnlySpan<byte> json) =>
        _session["INSERT INTO shelf VALUES (?1, ?2) ON CONFLICT DO UPDATE SET json = excluded.json"].Bind(1, key).Bind(2, json).Run();

    public void Delete(string key) => _session["DELETE FROM shelf WHERE key = ?1"].Bind(1, key).Run();

    public IEnumerable<(string Key, byte[] Json)> ReadFrom(string key)
    {
        var select = _session["SELECT key, json FROM shelf WHERE key >= coalesce(?1, '') ORDER BY key"].Bind(1, key);
        try
        {
            while (select.Step())
                yield return (select.Text(0), select.Utf8(1).ToArray());
        }
        finally
        {
            select.Reset();
        }
    }

    public void Dispose() => _session.Dispose();
}
