using System.Buffers;
using System.Text.Json;

namespace Daybook.Projections;

/// <summary>All documents that a read model must have in a range of keys, in <see cref="CodePointOrder"/>.</summary>
/// <typeparam name="TDocument">The document type.</typeparam>
/// <param name="From">The first key of the range; empty for the beginning.</param>
/// <param name="Before">The first key after the range; null for the end.</param>
/// <param name="Documents">The documents by their keys.</param>
public sealed record DocumentRange<TDocument>(string From, string? Before, IReadOnlyDictionary<string, TDocument> Documents)
{
    /// <summary>The only keys that are in the range; null for all between its bounds. It is always null for a custom store.</summary>
    public IReadOnlySet<string>? Keys { get; internal init; }

    /// <summary>Reads the following range, which has the same progress; null if there is none. Only a sink with a shelf gets one.</summary>
    internal Func<DocumentRange<TDocument>>? Next { get; init; }

    /// <summary>Whether a key is in the range. A stored document with such a key is deleted unless it is in <see cref="Documents"/>.
    /// </summary>
    public bool Contains(string key) => Keys?.Contains(key)
        ?? (CodePointOrder.Instance.Compare(key, From) >= 0 && (Before is null || CodePointOrder.Instance.Compare(key, Before) < 0));
}

/// <summary>Replaces a range of a read model's documents in one transaction.</summary>
/// <remarks>
/// Make batches of all partitions wait, read the progress, call <paramref name="finish"/> once, and store its result. Checkpoints stay as
/// they are. A batch that has loaded a document before must not write it afterwards.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
/// <param name="finish">Returns the documents for a progress. It reads only the newest events.</param>
/// <param name="cancellationToken">Cancels the call; nothing is replaced.</param>
public delegate ValueTask DocumentReplacer<TDocument>(
    Func<ReadModelProgress, ValueTask<DocumentRange<TDocument>>> finish, CancellationToken cancellationToken);

/// <summary>A <see cref="DocumentRefold{TDocument}"/> of any type.</summary>
internal interface IDocumentRefold : IScanRefold, IOriginFold
{
    /// <summary>Drops all documents, and continues with those of some keys only.</summary>
    void Begin(IReadOnlySet<string> keys);

    /// <summary>Describes the stored documents that differ from the folded ones.</summary>
    /// <param name="readModel">The <see cref="IReadModel{TDocument}"/> of all tenants.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<List<string>> CompareAsync(object readModel, CancellationToken cancellationToken);
}

/// <summary>Computes a projection's documents again in memory, while its read model stays in use, and then has them stored.</summary>
/// <remarks>For a custom store whose documents do not fit into memory, it does that for one range of keys after the other.</remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
/// <param name="id">The projection's name and version.</param>
/// <param name="projection">The projection.</param>
/// <param name="form">How the read model store keeps documents.</param>
/// <param name="replace">Stores the result.</param>
public sealed class DocumentRefold<TDocument>(
    ProjectionId id, IDocumentProjection<TDocument> projection, DocumentForm<TDocument> form, DocumentReplacer<TDocument> replace)
    : Refold, IDocumentRefold
    where TDocument : class
{
    private const int BytesPerEntry = 160;

    /// <summary>So many bytes of objects are counted for each byte of JSON.</summary>
    private const int Expansion = 3;

    private const int Samples = 16;

    private readonly DocumentFold<TDocument> _fold = new(id, projection, form);
    private readonly HashSet<string> _newOrigins = new(StringComparer.Ordinal);
    private Dictionary<string, TDocument> _documents = [];
    private DocumentShelf<TDocument>? _shelf;
    private IReadOnlySet<string>? _keys;
    private string _from = "";
    private string? _before;
    private long _mostBytes;

    bool IScanRefold.HasMore => _before is not null;

    Func<KeyOrigins> IOriginFold.Origins
    {
        set => ((IOriginFold)_fold).Origins = value;
    }

    IReadOnlyCollection<string> IOriginFold.NewOrigins => _newOrigins;

    /// <summary>Whether the read model is in memory too, so that ranges would save little.</summary>
    internal bool IsInMemory { get; init; }

    /// <summary>Creates the storage for documents that do not fit into memory; null to fold them in ranges.</summary>
    internal Func<IShelfStore>? NewShelf { get; init; }

    private DocumentRange<TDocument> Range => new(_from, _before, _documents) { Keys = _keys };

    void IDocumentRefold.Begin(IReadOnlySet<string> keys)
    {
        ((IScanRefold)this).Begin(isFirst: true, mostBytes: long.MaxValue);
        _keys = keys;
    }

    void IScanRefold.Begin(bool isFirst, long mostBytes)
    {
        ((IScanRefold)this).Drop();
        _keys = null;
        _from = isFirst ? "" : _before!;
        _before = null;
        _mostBytes = mostBytes;
    }

    void IScanRefold.Drop()
    {
        _documents = [];
        _shelf?.Close();
        _shelf = null;
    }

    ValueTask IScanRefold.FoldAsync(ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (_fold.HasLookups && _before is not null)
            return default;
        try
        {
            var slots = _fold.Plan(batch, default);
            _newOrigins.UnionWith(((IOriginFold)_fold).NewOrigins);
            if (_fold.HasLookups)
                FoldInSteps();
            else
                FoldRange(slots);
            foreach (var prefix in _fold.DeletedPrefixes)
                DeleteAll(prefix);
            if (!IsInMemory && EstimateBytes() > _mostBytes)
                MakeRoom();
            return default;
        }
        finally
        {
            _fold.Clear();
        }
    }

    ValueTask IScanRefold.ReplaceAsync(Func<ReadModelProgress, ValueTask> finish, CancellationToken cancellationToken) => replace(
        async progress =>
        {
            await finish(progress).ConfigureAwait(false);
            if (_fold.HasLookups && _before is not null)
                throw new DaybookException(ErrorCode.Unavailable, "The documents no longer fit into memory.");
            _shelf?.Take(_documents);
            return _shelf?.RangeFrom("") ?? Range;
        },
        cancellationToken);

    async ValueTask<List<string>> IDocumentRefold.CompareAsync(object readModel, CancellationToken cancellationToken)
    {
        var stored = await ((IReadModel<TDocument>)readModel).QueryAsync(cancellationToken: cancellationToken)
            .ToDictionaryAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        return
        [
            .. from key in stored.Keys.Union(_documents.Keys).Order(CodePointOrder.Instance)
               let found = JsonOf(stored.GetValueOrDefault(key))
               let folded = JsonOf(_documents.GetValueOrDefault(key))
               where !JsonElement.DeepEquals(found, folded)
               select $"'{key}' is {found.GetRawText()}, but a rebuild gives {folded.GetRawText()}",
        ];
    }

    private JsonElement JsonOf(TDocument? document)
    {
        if (document is null)
            return JsonElement.Parse("null"u8);
        var json = new ArrayBufferWriter<byte>();
        form.Write(document, json);
        return JsonElement.Parse(json.WrittenSpan, new JsonDocumentOptions { MaxDepth = int.MaxValue });
    }

    private TDocument? Find(string key) => _documents.GetValueOrDefault(key) ?? _shelf?.Find(key);

    private void DeleteAll(string prefix)
    {
        foreach (var key in _documents.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).ToList())
            _documents.Remove(key);
        _shelf?.DeleteAll(prefix);
    }

    private void FoldRange(IReadOnlyList<DocumentSlot<TDocument>> slots)
    {
        var range = Range;
        var own = slots.Where(slot => range.Contains(slot.Key)).ToList();
        own.ForEach(slot => slot.Load(Find(slot.Key)));
        if (own.Count == slots.Count)
            _fold.Apply();
        else
            own.ForEach(_fold.ApplyTo);
        own.ForEach(Keep);
    }

    private void FoldInSteps()
    {
        foreach (var (slots, isWrite) in _fold.Steps(static () => 0))
        {
            foreach (var slot in slots)
            {
                if (isWrite)
                    Keep(slot);
                else
                    slot.Load(Find(slot.Key));
            }
        }
    }

    private void Keep(DocumentSlot<TDocument> slot)
    {
        if (slot.Document is not null)
        {
            _documents[slot.Key] = slot.Document;
            return;
        }
        _documents.Remove(slot.Key);
        _shelf?.Delete(slot.Key);
    }

    /// <summary>Measures some of the documents that the batch has changed. A few documents always fit.</summary>
    private long EstimateBytes()
    {
        if (_documents.Count < 2 * Samples)
            return 0;
        var json = new ArrayBufferWriter<byte>();
        var samples = _fold.Slots.Where(slot => slot is { Document: not null, ChangedBy: not null }).Take(Samples).ToList();
        foreach (var slot in samples)
        {
            try
            {
                form.Write(slot.Document!, json);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // A later event may still make it a document that can be stored.
            }
        }
        return _documents.Count * (BytesPerEntry + (Expansion * (long)json.WrittenCount / Math.Max(1, samples.Count)));
    }

    /// <summary>A lookup may need any document, so those cannot be folded in ranges. They are halved only to start the fallback.</summary>
    private void MakeRoom()
    {
        if (NewShelf is not null)
            (_shelf ??= new(NewShelf(), form)).Take(_documents);
        else if (!_fold.HasLookups || Fallback is not null)
            Halve();
    }

    private void Halve()
    {
        string[] keys = [.. _documents.Keys.Order(CodePointOrder.Instance)];
        _before = keys[keys.Length / 2];
        foreach (var key in keys.AsSpan(keys.Length / 2))
            _documents.Remove(key);
    }
}
