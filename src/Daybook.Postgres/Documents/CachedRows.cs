using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Documents;

/// <summary>
/// The documents of one batch that come from a <see cref="DocumentCache"/> or go into it. The cache has the address of each row version and
/// the transaction that wrote it. An update by both needs no index, and finds nothing if anybody has changed or moved the row since.
/// </summary>
internal sealed class CachedRows<TDocument>(DocumentTarget<TDocument> target, DocumentCache cache)
    where TDocument : class
{
    private readonly Dictionary<string, CachedDocument> _taken = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (TDocument Document, int Bytes)> _written = new(StringComparer.Ordinal);
    private readonly List<string> _keys = [];
    private readonly List<byte[]?> _documents = [];
    private readonly List<string> _addresses = [];
    private readonly List<long> _writers = [];

    /// <summary>The statement of <see cref="Update"/>. The key is not a join condition, so that the only plan is one by address.</summary>
    internal static string UpdateSql(string table, BuildKey build) => Reporting(
        $"update {table} t set document = coalesce(n.document, t.document) " +
        "from unnest($1, $2, $3, $4) as n (key, document, address, writer) " +
        "where t.ctid = n.address::tid and t.xmin::text::bigint = n.writer and (t.key = n.key) is true", build);

    /// <summary>Makes a statement on the rows <c>t</c> return them for <see cref="TryReadAsync"/>, and fail unless it has written one for
    /// each key. It also reports whether the table has a trigger, which may have stored other documents than it was given.</summary>
    internal static string Reporting(string write, BuildKey build) =>
        $"with written as ({write} returning t.key, t.ctid::text as address, t.xmin::text::bigint as writer, t.tableoid as relation) " +
        $"select array_agg(key) as \"{build.Table}\", array_agg(address), array_agg(writer), " +
        "exists (select from pg_trigger where tgrelid = (select relation from written limit 1) and not tgisinternal), " +
        "1 / (count(*) = cardinality($1))::integer from written";

    /// <summary>Loads a slot from the cache.</summary>
    /// <returns>The size of its document; null if it must be loaded from the table.</returns>
    internal int? TryLoad(DocumentSlot<TDocument> slot)
    {
        if (!cache.TryTake(slot.Key, out var cached))
            return null;
        _taken.Add(slot.Key, cached);
        slot.Load((TDocument)cached.Document);
        return cached.Bytes;
    }

    /// <summary>Notes what is written for a slot. A cached document that is deleted is updated first, which checks it.</summary>
    /// <returns>True if <see cref="Update"/> writes it.</returns>
    internal bool Add(DocumentSlot<TDocument> slot, byte[]? json)
    {
        if (json is not null)
            _written.Add(slot.Key, (slot.Document!, json.Length));
        if (!_taken.TryGetValue(slot.Key, out var cached))
            return false;
        _keys.Add(slot.Key);
        _documents.Add(json);
        _addresses.Add(cached.Address);
        _writers.Add(cached.Version);
        return true;
    }

    /// <summary>Writes the documents that came from the cache, and fails if one was outdated. Null if there are none.</summary>
    internal NpgsqlBatchCommand? Update() => _keys.Count == 0 ? null : new(target.UpdateCached)
    {
        Parameters =
        {
            ArrayOf(_keys, NpgsqlDbType.Text),
            ArrayOf(_documents, NpgsqlDbType.Jsonb),
            ArrayOf(_addresses, NpgsqlDbType.Text),
            ArrayOf(_writers, NpgsqlDbType.Bigint),
        },
    };

    /// <summary>Caches the written documents if the current result is one of <see cref="Reporting"/> for this build.</summary>
    internal async ValueTask<bool> TryReadAsync(NpgsqlDataReader result)
    {
        if (result.GetName(0) != target.Build.Table || !await result.ReadAsync(CancellationToken.None).ConfigureAwait(false))
            return false;
        var keys = result.GetFieldValue<string[]>(0);
        var addresses = result.GetFieldValue<string[]>(1);
        var writers = result.GetFieldValue<long[]>(2);
        var hasTrigger = result.GetBoolean(3);
        for (var i = 0; i < keys.Length && !hasTrigger; i++)
        {
            if (_written.TryGetValue(keys[i], out var written))
                cache.Set(keys[i], new CachedDocument(written.Document, written.Bytes, addresses[i], writers[i]));
        }
        return true;
    }

    private static NpgsqlParameter<List<T>> ArrayOf<T>(List<T> values, NpgsqlDbType type) =>
        new() { TypedValue = values, NpgsqlDbType = NpgsqlDbType.Array | type };
}
