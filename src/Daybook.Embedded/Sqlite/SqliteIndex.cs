using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Daybook.Projections.Queries;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// An index of documents: a table with an entry for each key. SQL cannot compute entries, because it reads decimals as doubles. Triggers
/// set an entry to null when its document changes, so a release that does not know the index leaves no wrong entry behind.
/// </summary>
internal sealed class SqliteIndex
{
    /// <summary>The entry of a document whose values cannot be compared. While there is one, queries scan, and so report it.</summary>
    private static readonly byte[] s_unusable = [0];

    private readonly string _documents;
    private readonly string _put;

    /// <param name="definition">The columns.</param>
    /// <param name="documents">The table of documents.</param>
    /// <param name="shape">The shape of their type. Another shape may read other values from the same documents.</param>
    internal SqliteIndex(QueryIndex definition, string documents, string shape)
    {
        (Definition, _documents) = (definition, documents);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{documents}\n{definition}\n{shape}"));
        Name = $"daybook_index_{Convert.ToHexStringLower(hash, 0, 8)}";
        _put = $"INSERT INTO {Name} (key, entry, tenant) VALUES (?1, ?2, nullif(?3, '')) " +
            "ON CONFLICT DO UPDATE SET entry = excluded.entry, tenant = excluded.tenant";
    }

    internal QueryIndex Definition { get; }

    internal string Name { get; }

    internal void Create(SqliteSession session)
    {
        var (remove, add) = ($"DELETE FROM {Name} WHERE key = old.key;", $"INSERT INTO {Name} (key) VALUES (new.key);");
        session.Execute($"CREATE TABLE {Name} (key TEXT NOT NULL PRIMARY KEY, entry BLOB, tenant TEXT) STRICT, WITHOUT ROWID");
        session.Execute($"CREATE INDEX {Name}_all ON {Name} (entry, key)");
        session.Execute($"CREATE INDEX {Name}_tenant ON {Name} (tenant, entry, key) WHERE tenant IS NOT NULL");
        session.Execute($"CREATE TRIGGER {Name}_insert AFTER INSERT ON {_documents} BEGIN {add} END");
        session.Execute($"CREATE TRIGGER {Name}_update AFTER UPDATE ON {_documents} BEGIN {remove} {add} END");
        session.Execute($"CREATE TRIGGER {Name}_delete AFTER DELETE ON {_documents} BEGIN {remove} END");
    }

    /// <summary>Stores the entry of a document; null if the document cannot be read.</summary>
    internal void Put(SqliteSession session, string key, JsonDocument? document) => session[_put].Bind(1, key)
        .BindBlob(2, (document is null ? null : Definition.EntryOf(document.RootElement)) ?? s_unusable)
        .Bind(3, QueryIndex.TenantOf(key) ?? "").Run();

    /// <summary>Keys of documents that were written without their entries.</summary>
    internal List<string> Pending(SqliteSession session, int limit) =>
        session[$"SELECT key FROM {Name} WHERE entry IS NULL LIMIT ?1"].Bind(1, limit).Texts();

    internal bool HasUnusable(SqliteSession session) => session[$"SELECT key FROM {Name} WHERE entry = x'00' LIMIT 1"].Texts().Count > 0;
}
