using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Daybook.Projections.Queries;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// An index of documents: a table with the entries of each key. SQL cannot compute them, because it reads decimals as doubles. Triggers
/// replace them with a null when their document changes, so a release that does not know the index leaves no wrong entry behind.
/// </summary>
internal sealed class SqliteIndex
{
    /// <summary>The entry of a document whose values cannot be compared. While there is one, queries scan, and so report it.</summary>
    private static readonly byte[] s_unusable = [0];

    private readonly string _documents;
    private readonly string _put;

    /// <param name="definition">A <see cref="QueryIndex"/>, with one entry for each key, or a <see cref="TermIndex"/>.</param>
    /// <param name="documents">The table of documents.</param>
    /// <param name="shape">The shape of their type. Another shape may read other values from the same documents.</param>
    internal SqliteIndex(object definition, string documents, string shape)
    {
        Definition = definition;
        _documents = documents;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{documents}\n{definition}\n{shape}"));
        Name = $"daybook_index_{Convert.ToHexStringLower(hash, 0, 8)}";
        _put = $"INSERT INTO {Name} (key, entry, tenant) VALUES (?1, ?2, nullif(?3, '')) " +
            "ON CONFLICT DO UPDATE SET entry = excluded.entry, tenant = excluded.tenant";
    }

    internal object Definition { get; }

    internal string Name { get; }

    internal void Create(SqliteSession session)
    {
        var (remove, add) = ($"DELETE FROM {Name} WHERE key = old.key;", $"INSERT INTO {Name} (key) VALUES (new.key);");
        if (Definition is TermIndex)
        {
            session.Execute($"CREATE TABLE {Name} (key TEXT NOT NULL, entry BLOB, tenant TEXT) STRICT");
            session.Execute($"CREATE INDEX {Name}_key ON {Name} (key)");
        }
        else
            session.Execute($"CREATE TABLE {Name} (key TEXT NOT NULL PRIMARY KEY, entry BLOB, tenant TEXT) STRICT, WITHOUT ROWID");
        session.Execute($"CREATE INDEX {Name}_all ON {Name} (entry, key)");
        session.Execute($"CREATE INDEX {Name}_tenant ON {Name} (tenant, entry, key) WHERE tenant IS NOT NULL");
        session.Execute($"CREATE TRIGGER {Name}_insert AFTER INSERT ON {_documents} BEGIN {add} END");
        session.Execute($"CREATE TRIGGER {Name}_update AFTER UPDATE ON {_documents} BEGIN {remove} {add} END");
        session.Execute($"CREATE TRIGGER {Name}_delete AFTER DELETE ON {_documents} BEGIN {remove} END");
    }

    /// <summary>Stores the entries of a document; null if the document cannot be read.</summary>
    internal void Put(SqliteSession session, string key, JsonDocument? document)
    {
        if (Definition is TermIndex)
            session[$"DELETE FROM {Name} WHERE key = ?1"].Bind(1, key).Run();
        var entries = document is null ? null
            : Definition is TermIndex terms ? terms.EntriesOf(document.RootElement)
            : [((QueryIndex)Definition).EntryOf(document.RootElement) ?? s_unusable];
        foreach (var entry in entries ?? [s_unusable])
            session[_put].Bind(1, key).BindBlob(2, entry).Bind(3, QueryIndex.TenantOf(key) ?? "").Run();
    }

    /// <summary>The keys with an entry that has this start, of one tenant if it is given.</summary>
    internal List<string> KeysAt(SqliteSession session, byte[] start, string? tenant)
    {
        var source = tenant is null ? "all WHERE" : "tenant WHERE tenant = ?3 AND";
        var keys = session[$"SELECT key FROM {Name} INDEXED BY {Name}_{source} entry >= ?1 AND entry < ?2"]
            .BindBlob(1, start).BindBlob(2, [.. start, byte.MaxValue]);
        return (tenant is null ? keys : keys.Bind(3, tenant)).Texts();
    }

    /// <summary>Keys of documents that were written without their entries.</summary>
    internal List<string> Pending(SqliteSession session, int limit) =>
        session[$"SELECT key FROM {Name} WHERE entry IS NULL LIMIT ?1"].Bind(1, limit).Texts();

    internal bool HasUnusable(SqliteSession session) => session[$"SELECT key FROM {Name} WHERE entry = x'00' LIMIT 1"].Texts().Count > 0;
}
