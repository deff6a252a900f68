namespace Daybook.Projections;

/// <summary>
/// A projection that builds a read model of keyed documents from events, using pure functions. Mark the class with
/// <see cref="ProjectionAttribute"/>.
/// </summary>
/// <remarks>
/// It runs on any sink: memory, SQLite or PostgreSQL. Documents and checkpoint are written in one transaction, so each event is applied
/// exactly once. By default, it gets the events of all streams in one order, which is the same in a rebuild. A projection
/// that throws, or returns a bad key, is parked at the event, see <see cref="PoisonEventException"/>.
/// </remarks>
/// <typeparam name="TDocument">A plain record that System.Text.Json can write.</typeparam>
/// <example>
/// <code>
/// [Projection("balances")]
/// public sealed class Balances : IDocumentProjection&lt;Balance&gt;
/// {
///     public IEnumerable&lt;string&gt; KeysOf(ProjectedEvent e) =&gt; e.Body is Deposited ? [e.Recorded.Stream.Value] : [];
///
///     public Balance? Apply(string key, Balance? balance, ProjectedEvent e) =&gt;
///         new((balance?.Amount ?? 0) + ((Deposited)e.Body).Amount);
/// }
/// </code>
/// </example>
public interface IDocumentProjection<TDocument>
    where TDocument : class
{
    /// <summary>Returns the keys of the documents that an event changes, or no keys to ignore it. It must be pure.</summary>
    /// <remarks>
    /// A key has 1 to <see cref="ProjectionId.MaxKeyLength"/> characters, none of them U+0000 or half a surrogate pair; one that is named
    /// twice counts once. An event has at most 100,000 keys.
    /// </remarks>
    IEnumerable<string> KeysOf(ProjectedEvent projected);

    /// <summary>
    /// Applies an event to a document, and returns the new document or null to delete it. It must be pure, and is called once per key.
    /// </summary>
    /// <remarks>Calls for different keys may overlap, unless the class has a field or a service.</remarks>
    /// <param name="key">One of the keys returned for the event.</param>
    /// <param name="document">The document before; null when there is none.</param>
    /// <param name="projected">The event.</param>
    TDocument? Apply(string key, TDocument? document, ProjectedEvent projected);
}
