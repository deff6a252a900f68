using System.Buffers;
using System.Text.Json;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook.Embedded.Sqlite;

/// <summary>The documents of one version of a projection: planned, loaded, folded in memory and written, by one caller at a time.
/// Unless a batch is wide or has lookups, only planning and folding run the projection's code.</summary>
internal sealed class SqliteDocuments<TDocument>
    where TDocument : class
{
    private const int KeptDocuments = 256;
    private const int KeptBytes = 64 << 10;

    private static readonly JsonDocumentOptions s_anyDepth = new() { MaxDepth = int.MaxValue };

    private readonly SqliteProjectionOptions _options;
    private readonly ProjectionId _projection;
    private readonly IDocumentProjection<TDocument> _code;
    private readonly DocumentForm<TDocument> _form;
    private readonly DocumentFold<TDocument> _fold;
    private readonly Dictionary<string, (byte[] Json, long Checksum)> _stored = new(StringComparer.Ordinal);
    private readonly List<(string Key, byte[]? Json)> _folded = [];
    private readonly string _table;
    private readonly string _select;
    private readonly string _upsert;
    private readonly string _delete;
    private ArrayBufferWriter<byte> _buffer = new();
    private volatile KeyOrigins _origins = KeyOrigins.None;
    private int _events;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: JSON loses a member of the documents.</exception>
    internal SqliteDocuments(ProjectionId projection, IDocumentProjection<TDocument> code, SqliteProjectionOptions options)
    {
        _options = options;
        _projection = projection;
        _code = code;
        _form = new DocumentForm<TDocument>(options.Json);
        _fold = new DocumentFold<TDocument>(projection, code, _form);
        ((IOriginFold)_fold).Origins = () => _origins;
        Shapes = new(projection, _form.RecordedShapes, _form.ChangesSince);
        _table = SqliteSchema.TableOf(projection);
        _select = $"SELECT document, checksum FROM {_table} WHERE key = ?1";
        _upsert = $"INSERT INTO {_table} (key, document, checksum) VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET document = " +
            "excluded.document, checksum = excluded.checksum";
        _delete = $"DELETE FROM {_table} WHERE key = ?1";
        object[] declared = [.. QueryIndex.Of(code, options.Json), .. TermIndex.Of(code, options.Json)];
        Indexes = Array.ConvertAll(declared, index => new SqliteIndex(index, _table, _form.RecordedShapes[^1]));
    }

    internal string Table => _table;

    /// <summary>The indexes that the code declares.</summary>
    internal SqliteIndex[] Indexes { get; }

    internal SqliteShapes Shapes { get; }

    internal DocumentWeight Weight { get; } = new();

    /// <summary>Whether a batch has added origins since they were read. They count only once they are known to be committed.</summary>
    internal bool HasNewOrigins { get; private set; }

    internal void ReadOrigins(SqliteSession session)
    {
        _origins = SqliteOrigins.Read(session, _projection);
        HasNewOrigins = false;
    }

    internal bool Concerns(ProjectedEvent projected) => _fold.Concerns(projected);

    /// <summary>Finds the documents that events change.</summary>
    internal void Plan(ProjectionBatch batch)
    {
        Clear();
        _events = batch.Events.Count;
        _fold.Plan(batch, checkpoint: default);
    }

    /// <summary>Reads the planned documents as they are stored.</summary>
    internal void Load(SqliteSession session)
    {
        _stored.Clear();
        if (_fold.IsWide || _fold.HasLookups)
            return;
        _stored.EnsureCapacity(_fold.Slots.Count);
        var select = session[_select];
        foreach (var slot in _fold.Slots)
            Load(select, slot.Key);
    }

    /// <summary>Applies the planned events to the loaded documents.</summary>
    internal void Fold()
    {
        if (_fold.IsWide || _fold.HasLookups)
            return;
        foreach (var slot in _fold.Slots)
        {
            if (_stored.TryGetValue(slot.Key, out var stored))
                slot.Load(Parse(stored.Json, stored.Checksum, slot.Key));
        }
        _fold.Apply();
        _folded.EnsureCapacity(_fold.Slots.Count);
        foreach (var slot in _fold.Slots.OrderBy(s => s.Key, StringComparer.Ordinal)) // neighbours in the tree follow each other
            _folded.Add((slot.Key, slot.Document is null ? null : Json(slot).ToArray()));
        Weight.Note(_events, _folded.Select(each => (each.Json ?? _stored.GetValueOrDefault(each.Key).Json)?.Length ?? 0));
    }

    internal void Write(SqliteSession session)
    {
        Write(session, _fold.HasLookups ? FoldInSteps(session) : _fold.IsWide ? FoldOneByOne(session) : _folded);
        foreach (var prefix in _fold.DeletedPrefixes)
            SqliteTenants.DeleteDocuments(session, _table, prefix);
        var origins = ((IOriginFold)_fold).NewOrigins;
        HasNewOrigins |= origins.Count > 0;
        SqliteOrigins.Add(session, _projection, origins);
    }

    internal Refold NewRefold(DocumentReplacer<TDocument> replace) =>
        new DocumentRefold<TDocument>(_projection, _code, _form, replace) { NewShelf = () => new SqliteShelf(_options) };

    /// <summary>Writes the documents of a range that differ from the stored ones, and deletes the others.</summary>
    internal void Replace(SqliteSession session, DocumentRange<TDocument> range)
    {
        var keys = range.Keys?.ToList()
            ?? session[$"SELECT key FROM {_table} WHERE key >= coalesce(?1, '') AND (?2 IS NULL OR key < ?2)"]
                .Bind(1, range.From).BindOrNull(2, range.Before).Texts();
        try
        {
            Write(session, Differences(session, range, keys));
        }
        finally
        {
            Clear();
        }
    }

    internal void Clear()
    {
        _fold.Clear();
        _stored.Clear();
        _folded.Clear();
        _stored.TrimExcess(KeptDocuments);
        if (_folded.Capacity > KeptDocuments)
            _folded.Capacity = 0;
        if (_buffer.Capacity > KeptBytes)
            _buffer = new();
    }

    /// <summary>Reads a stored document.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it does not have its checksum,
    /// or is not of the type.</exception>
    internal TDocument Parse(ReadOnlySpan<byte> json, long checksum, string key)
    {
        if (checksum != SqliteChecksum.Of(key, json))
            throw SqliteErrors.Corrupted(_options.Path, $"is damaged: the document '{key}' in table {_table} does not match its checksum");
        try
        {
            return _form.Read(json) ?? throw BadDocument(key, null);
        }
        catch (Exception error) when (error is JsonException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            throw BadDocument(key, error);
        }
    }

    /// <summary>Returns null if there is no such document. Fails as <see cref="Parse"/> does.</summary>
    internal TDocument? Read(SqliteSession session, string key)
    {
        var select = session[_select].Bind(1, key);
        try
        {
            return select.Step() ? Parse(select.Utf8(0), select.Int64(1), key) : null;
        }
        finally
        {
            select.Reset();
        }
    }

    /// <summary>The JSON that queries see. Unlike the stored one, it has the members that were added to the type since.</summary>
    internal JsonDocument JsonOf(TDocument document)
    {
        var json = new ArrayBufferWriter<byte>();
        _form.Write(document, json);
        return JsonDocument.Parse(json.WrittenMemory, s_anyDepth);
    }

    internal DaybookException Lost(string key) =>
        SqliteErrors.Corrupted(_options.Path, $"is damaged: table {_table} lacks the document '{key}', which is in its index");

    /// <summary>Each change must find its stored document loaded.</summary>
    private void Write(SqliteSession session, IEnumerable<(string Key, byte[]? Json)> changes)
    {
        var documents = 0L;
        var sum = 0L;
        var indexes = LiveIndexes(session);
        foreach (var (key, json) in changes)
        {
            var existed = _stored.TryGetValue(key, out var stored);
            if (existed)
            {
                documents--;
                sum -= stored.Checksum;
            }
            if (json is not null)
            {
                var checksum = SqliteChecksum.Of(key, json);
                session[_upsert].Bind(1, key).Bind(2, json).Bind(3, checksum).Run();
                if (indexes.Length > 0)
                    Index(session, key, json, indexes);
                documents++;
                sum += checksum;
            }
            else if (existed)
                session[_delete].Bind(1, key).Run();
        }
        SqliteContents.Add(session, _table, documents, sum);
    }

    private IEnumerable<(string Key, byte[]? Json)> Differences(SqliteSession session, DocumentRange<TDocument> range, List<string> stored)
    {
        foreach (var key in stored.Union(range.Documents.Keys, StringComparer.Ordinal))
        {
            _stored.Clear();
            Load(session[_select], key);
            _buffer.ResetWrittenCount();
            if (!range.Documents.TryGetValue(key, out var document))
            {
                yield return (key, null);
                continue;
            }
            _form.Write(document, _buffer);
            if (!_buffer.WrittenSpan.SequenceEqual(_stored.GetValueOrDefault(key).Json))
                yield return (key, _buffer.WrittenSpan.ToArray());
        }
    }

    private void Load(SqliteStatement select, string key)
    {
        if (select.Bind(1, key).Step())
            _stored.Add(key, (select.Utf8(0).ToArray(), select.Int64(1)));
        select.Reset();
    }

    /// <summary>Holds one document at a time, so the projection's code must run inside the transaction.</summary>
    private IEnumerable<(string Key, byte[]? Json)> FoldOneByOne(SqliteSession session)
    {
        var sizes = new List<int>(_fold.Slots.Count);
        foreach (var slot in _fold.Slots.OrderBy(s => s.Key, StringComparer.Ordinal))
        {
            _stored.Clear();
            Load(session[_select], slot.Key);
            slot.Load(_stored.TryGetValue(slot.Key, out var stored) ? Parse(stored.Json, stored.Checksum, slot.Key) : null);
            _fold.ApplyTo(slot);
            var json = slot.Document is null ? null : Json(slot).ToArray();
            slot.Load(null);
            sizes.Add((json ?? stored.Json)?.Length ?? 0);
            yield return (slot.Key, json);
        }
        Weight.Note(sizes.Count, sizes);
    }

    private IEnumerable<(string Key, byte[]? Json)> FoldInSteps(SqliteSession session)
    {
        var largest = 0;
        _stored.Clear(); // if a shared transaction fails, each of its writes runs again
        foreach (var (slots, isWrite) in _fold.Steps(() => largest))
        {
            foreach (var slot in slots)
            {
                if (!isWrite)
                    Load(session[_select], slot.Key);
                var stored = _stored.GetValueOrDefault(slot.Key);
                var json = !isWrite ? stored.Json : slot.Document is null ? null : Json(slot).ToArray();
                largest = Math.Max(largest, json?.Length ?? 0);
                if (isWrite)
                    yield return (slot.Key, json);
                else if (json is not null)
                    slot.Load(Parse(json, stored.Checksum, slot.Key));
            }
            if (isWrite)
                _stored.Clear();
        }
        Weight.Note(1, [largest]);
    }

    private SqliteIndex[] LiveIndexes(SqliteSession session) =>
        Indexes.Length > 0 && SqliteIndexCatalog.Live(session, _table) is var live
            ? Array.FindAll(Indexes, index => live.Contains(index.Name))
            : [];

    /// <summary>Stores the entries of a document.</summary>
    private static void Index(SqliteSession session, string key, byte[] document, SqliteIndex[] indexes)
    {
        using var json = JsonDocument.Parse(document, s_anyDepth);
        foreach (var index in indexes)
            index.Put(session, key, json);
    }

    private ReadOnlySpan<byte> Json(DocumentSlot<TDocument> slot)
    {
        try
        {
            _buffer.ResetWrittenCount();
            _form.Write(slot.Document!, _buffer);
            return _buffer.WrittenSpan;
        }
        catch (Exception error)
        {
            throw _fold.Poison(slot.ChangedBy!, error);
        }
    }

    private DaybookException BadDocument(string key, Exception? error) =>
        SqliteErrors.BadDocument(_options.Path, _table, key, typeof(TDocument), error);
}
