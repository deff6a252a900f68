namespace Daybook.Projections;

/// <summary>
/// Holds one document while events are applied to it. It is loaded once, changed by any number of events, and written back once.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class DocumentSlot<TDocument>(string key)
    where TDocument : class
{
    /// <summary>The document's key.</summary>
    public string Key { get; } = key;

    /// <summary>The document as of the last event applied; null when there is none.</summary>
    public TDocument? Document { get; internal set; }

    /// <summary>Whether the document was already stored before the current events were applied.</summary>
    public bool Existed { get; private set; }

    /// <summary>
    /// The last event that changed the document, or null if none did. A failure to write the document is reported against this event.
    /// </summary>
    public RecordedEvent? ChangedBy { get; internal set; }

    internal int PlannedFor { get; set; } = -1;

    /// <summary>
    /// Sets the document that was loaded from storage, or null if there is none. A read model store calls this before applying events.
    /// </summary>
    public void Load(TDocument? document)
    {
        Document = document;
        Existed = document is not null;
    }
}
