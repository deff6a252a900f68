using System.Buffers;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Watching;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Documents;

/// <summary>The documents that a batch changes: loaded with one statement, folded in memory, written with one statement.</summary>
internal sealed class DocumentPartitionFold<TDocument>(DocumentTarget<TDocument> target, DocumentFold<TDocument> fold) : IPartitionFold
    where TDocument : class
{
    private const int PartBytes = 2 << 20;

    private readonly string _load = $"select key, document from {target.Table} where key = any($1)";
    private readonly string _delete = $"delete from {target.Table} where key = any($1)";
    private readonly Dictionary<string, DocumentSlot<TDocument>> _loading = new(StringComparer.Ordinal);
    private CachedRows<TDocument>? _cached;
    private ArrayBufferWriter<byte>? _buffer;
    private int _events;
    private int _largestLoaded;
    private int _largestWritten;

    public bool IsWide => fold.HasLookups || fold.IsWide;

    public void Plan(ProjectionBatch batch, JournalOffset from)
    {
        _loading.Clear();
        (_events, _largestLoaded, _largestWritten) = (batch.Events.Count, 0, 0);
        var slots = fold.Plan(batch, from);
        _loading.EnsureCapacity(slots.Count);
        foreach (var slot in slots)
            _loading.Add(slot.Key, slot);
    }

    public void Use(DocumentCache cache)
    {
        if (fold.DeletedPrefixes.Count > 0)
        {
            cache.Clear();
            return;
        }
        _cached = new CachedRows<TDocument>(target, cache);
        foreach (var slot in fold.Slots)
        {
            if (_cached.TryLoad(slot) is not { } bytes)
                continue;
            _loading.Remove(slot.Key);
            _largestLoaded = Math.Max(_largestLoaded, bytes);
        }
    }

    public NpgsqlBatchCommand? Load() => _loading.Count == 0 || IsWide ? null : Keyed(_load, [.. _loading.Keys]);

    public async ValueTask LoadedAsync(NpgsqlDataReader rows, CancellationToken cancellationToken)
    {
        while (await rows.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            var key = rows.GetString(0);
            var json = rows.GetFieldValue<byte[]>(1);
            _loading[key].Load(target.Parse(json, key));
            _largestLoaded = Math.Max(_largestLoaded, json.Length);
        }
    }

    public ValueTask FoldAsync(NpgsqlTransaction transaction, CancellationToken cancellationToken)
    {
        if (fold.HasLookups)
            return FoldInStepsAsync(transaction.Connection!, cancellationToken);
        if (IsWide)
            return FoldInPartsAsync(transaction.Connection!, cancellationToken);
        fold.Apply();
        return ValueTask.CompletedTask;
    }

    public IEnumerable<NpgsqlBatchCommand> Writes()
    {
        var writes = (IsWide ? [] : WritesOf(Ordered(), _events)).Concat(fold.DeletedPrefixes.SelectMany(target.DeletesOf));
        return ((IOriginFold)fold).NewOrigins is { Count: > 0 } origins ? writes.Append(target.Origins!.Add(origins)) : writes;
    }

    public ValueTask<bool> TryReadWrittenAsync(NpgsqlDataReader result) => _cached?.TryReadAsync(result) ?? new(false);

    private async ValueTask FoldInPartsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var slots = Ordered();
        for (var (done, size) = (0, 16); done < slots.Length;)
        {
            var part = slots[done..Math.Min(slots.Length, done + size)];
            await LoadPartAsync(connection, part, cancellationToken).ConfigureAwait(false);
            Array.ForEach(part, fold.ApplyTo);
            await WritePartAsync(connection, part, cancellationToken).ConfigureAwait(false);
            Array.ForEach(part, static slot => slot.Load(null));
            (done, size) = (done + size, Math.Clamp(PartBytes / (1 + Math.Max(_largestLoaded, _largestWritten)), 1, 512));
        }
    }

    private async ValueTask FoldInStepsAsync(NpgsqlConnection connection, CancellationToken token)
    {
        foreach (var (slots, isWrite) in fold.Steps(() => Math.Max(_largestLoaded, _largestWritten)))
        {
            if (isWrite)
                await WritePartAsync(connection, [.. slots], token).ConfigureAwait(false);
            else
                await LoadPartAsync(connection, slots, token).ConfigureAwait(false);
        }
    }

    private async ValueTask LoadPartAsync(NpgsqlConnection connection, IEnumerable<DocumentSlot<TDocument>> part, CancellationToken token)
    {
        _loading.Clear();
        foreach (var slot in part)
            _loading.Add(slot.Key, slot);
        await using var load = new NpgsqlBatch(connection) { BatchCommands = { Keyed(_load, [.. _loading.Keys]) } };
        await using var rows = await load.ExecuteReaderAsync(token).ConfigureAwait(false);
        await LoadedAsync(rows, token).ConfigureAwait(false);
    }

    private async ValueTask WritePartAsync(NpgsqlConnection connection, DocumentSlot<TDocument>[] part, CancellationToken token)
    {
        await using var writes = new NpgsqlBatch(connection);
        foreach (var write in WritesOf(part, part.Length))
            writes.BatchCommands.Add(write);
        try
        {
            if (writes.BatchCommands.Count > 0)
                await writes.ExecuteNonQueryAsync(token).ConfigureAwait(false);
        }
        catch (PostgresException refused) when (PostgresErrors.IsBadValue(refused))
        {
            await connection.ExecuteAsync("rollback", token).ConfigureAwait(false);
            if (await BlameAsync(connection, refused, token).ConfigureAwait(false) is { } poison)
                throw poison;
            throw;
        }
    }

    private IEnumerable<NpgsqlBatchCommand> WritesOf(DocumentSlot<TDocument>[] slots, int applied)
    {
        var (keys, documents, gone) = (new List<string>(slots.Length), new List<byte[]>(slots.Length), new List<string>());
        var sizes = new List<int>(slots.Length);
        foreach (var slot in slots)
        {
            var json = slot.Document is null ? null : Json(slot);
            var isCached = _cached?.Add(slot, json) == true;
            if (json is null)
            {
                if (slot.Existed)
                    gone.Add(slot.Key);
                continue;
            }
            sizes.Add(json.Length);
            _largestWritten = Math.Max(_largestWritten, json.Length);
            if (isCached)
                continue;
            keys.Add(slot.Key);
            documents.Add(json);
        }
        target.Weight.Note(applied, sizes.Concat(Enumerable.Repeat(_largestLoaded, gone.Count)));
        if (_cached?.Update() is { } update)
            yield return update;
        if (keys.Count > 0)
            yield return Upsert(keys, documents);
        if (gone.Count > 0)
            yield return Keyed(_delete, gone);
        if (target.Events is { } events && Array.FindAll(slots, s => s.ChangedBy is not null) is [_, ..] changed)
        {
            var command = Keyed(events, [.. changed.Select(s => s.Key)]);
            command.Parameters.Add(ShadowEvents.Values(changed.Select(s => s.ChangedBy!)));
            yield return command;
        }
    }

    /// <summary>The server does not name the row that it refused, so each document is written alone, and rolled back.</summary>
    public async ValueTask<PoisonEventException?> BlameAsync(NpgsqlConnection connection, Exception refused,
        CancellationToken cancellationToken)
    {
        foreach (var slot in Ordered().Where(s => s is { Document: not null, ChangedBy: not null }))
        {
            await using var transaction = await connection.BeginMarkedAsync(cancellationToken).ConfigureAwait(false);
            await using var probe = new NpgsqlBatch(connection) { BatchCommands = { Upsert([slot.Key], [Json(slot)]) } };
            try
            {
                await probe.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException error) when (PostgresErrors.IsBadValue(error))
            {
                var what = $"the document '{slot.Key}' cannot be stored as jsonb or indexed: {error.MessageText}";
                return fold.Poison(slot.ChangedBy!, new DaybookException(ErrorCode.InvalidArgument, what, error));
            }
        }
        return null;
    }

    public void Clear()
    {
        fold.Clear();
        _loading.Clear();
        _loading.TrimExcess();
        _buffer = null;
        _cached = null;
    }

    // Transactions that lock rows in one order cannot deadlock.
    private DocumentSlot<TDocument>[] Ordered()
    {
        DocumentSlot<TDocument>[] slots = [.. fold.Slots];
        Array.Sort(slots, static (x, y) => string.CompareOrdinal(x.Key, y.Key));
        return slots;
    }

    private byte[] Json(DocumentSlot<TDocument> slot)
    {
        try
        {
            return target.Write(slot.Document!, _buffer ??= new());
        }
        catch (Exception error)
        {
            throw fold.Poison(slot.ChangedBy!, error);
        }
    }

    private NpgsqlBatchCommand Upsert(List<string> keys, List<byte[]> documents)
    {
        var upsert = Keyed(_cached is null ? target.Upsert : target.UpsertForCache, keys);
        upsert.Parameters.Add(
            new NpgsqlParameter<List<byte[]>> { TypedValue = documents, NpgsqlDbType = NpgsqlDbType.Array | NpgsqlDbType.Jsonb });
        return upsert;
    }

    private static NpgsqlBatchCommand Keyed(string sql, List<string> keys) =>
        new(sql) { Parameters =
            { new NpgsqlParameter<List<string>> { TypedValue = keys, NpgsqlDbType = NpgsqlDbType.Array | NpgsqlDbType.Text } } };
}
