namespace Daybook.Projections;

/// <summary>
/// Holds one read model document in memory while a projection applies a batch of events, so that it is loaded and saved only once.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class DocumentSlot<TDocument>(string key)
    where TDocument : class
{
    /// <summary>The key that identifies the document in its read model.</summary>
    public string Key { get; } = key;

    /// <summary>The read model document with the events applied so far, or null if it does not exist or was deleted.</summary>
    public TDocument? Document { get; internal set; }

    /// <summary>Whether the document was already in the read model before the current batch of events.</summary>
    public bool Existed { get; private set; }

    /// <summary>
    /// The last event that changed the document, or null if none did. A failure to write the document is reported against this event.
    /// </summary>
    public RecordedEvent? ChangedBy { get; internal set; }

    internal int PlannedFor { get; set; } = -1;

    /// <summary>How many slots its fold had before it.</summary>
    internal int Number { get; init; }

    /// <summary>
    /// Sets the document that was loaded from storage, or null if there is none. A read model store calls this before applying events.
    /// </summary>
    public void Load(TDocument? document)
    {
        Document = document;
        Existed = document is not null;
    }
}
