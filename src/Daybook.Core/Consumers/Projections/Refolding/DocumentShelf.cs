using System.Buffers;

namespace Daybook.Projections;

/// <summary>Holds the documents of a refold that do not fit into memory, so that one scan of the journals is enough.</summary>
internal sealed class DocumentShelf<TDocument>(IShelfStore store, DocumentForm<TDocument> form)
    where TDocument : class
{
    /// <summary>A range ends when it has reached either limit.</summary>
    private const int RangeDocuments = 4096, RangeBytes = 1 << 20;

    public TDocument? Find(string key) => store.Read(key) is { } json ? form.Read(json) : null;

    public void Delete(string key) => store.Delete(key);

    public void DeleteAll(string prefix)
    {
        while (store.ReadFrom(prefix).Take(RangeDocuments).Select(each => each.Key)
            .TakeWhile(key => key.StartsWith(prefix, StringComparison.Ordinal)).ToList() is [_, ..] keys)
            keys.ForEach(store.Delete);
    }

    /// <summary>Stores the documents, and empties the dictionary.</summary>
    public void Take(Dictionary<string, TDocument> documents)
    {
        var json = new ArrayBufferWriter<byte>();
        foreach (var key in documents.Keys.Order(StringComparer.Ordinal)) // neighbors in the store's tree follow each other
        {
            json.ResetWrittenCount();
            form.Write(documents[key], json);
            store.Write(key, json.WrittenSpan);
        }
        documents.Clear();
    }

    /// <summary>Returns the documents from a key on. The range leads to the following ones.</summary>
    public DocumentRange<TDocument> RangeFrom(string first)
    {
        var documents = new Dictionary<string, TDocument>(StringComparer.Ordinal);
        var bytes = 0;
        foreach (var (key, json) in store.ReadFrom(first))
        {
            if (documents.Count == RangeDocuments || bytes >= RangeBytes)
                return new(first, key, documents) { Next = () => RangeFrom(key) };
            documents.Add(key, form.Read(json)!);
            bytes += json.Length;
        }
        return new(first, null, documents);
    }

    public void Close() => store.Dispose();
}
