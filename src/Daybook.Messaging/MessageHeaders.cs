using System.Globalization;
using Daybook.Core.Log;

namespace Daybook.Messaging;

/// <summary>The names of the headers that Daybook adds to published messages to identify their events.</summary>
public static class MessageHeaders
{
    /// <summary>The header with the message id, for deduplication. The id stays the same if the event is published again.</summary>
    public const string Id = "daybook-id";

    /// <summary>The header with the id of the book that the event came from.</summary>
    public const string Book = "daybook-book";

    /// <summary>The message header with the name of the publisher that sent the message, as registered with <c>AddOutlet</c>.</summary>
    public const string Outlet = "daybook-outlet";

    /// <summary>
    /// The message header with the number of the Daybook partition (not the broker's) that stores the event. Each partition's events are
    /// published in order.
    /// </summary>
    public const string Partition = "daybook-partition";

    /// <summary>
    /// The message header with a number that increases each time a process takes over the event's Daybook partition. It distinguishes the
    /// current publisher's messages from a former one's.
    /// </summary>
    /// <remarks>It never decreases within a partition's log.</remarks>
    public const string Epoch = "daybook-epoch";

    /// <summary>
    /// The message header with the event's position in the Daybook partition that stores it. It is unrelated to the broker's offsets.
    /// </summary>
    /// <remarks>Events that are stored in one record have the same offset.</remarks>
    public const string Offset = "daybook-offset";

    /// <summary>The header with the event's place in the book's order by record. Sort its values as ordinal strings.</summary>
    /// <remarks>It equals the events table's <c>sequence</c> column. Events from before level 0.5.0 do not have it.</remarks>
    public const string Sequence = "daybook-sequence";

    /// <summary>The header with the name of the event's stream.</summary>
    public const string Stream = "daybook-stream";

    /// <summary>The header with the event's version in its stream. Versions are consecutive and start at 1.</summary>
    public const string Version = "daybook-version";

    /// <summary>The message header with the name that the event's type is stored under, such as <c>opened.v1</c>.</summary>
    public const string Type = "daybook-type";

    /// <summary>The header with the time at which the event's command was handled, in UTC and ISO 8601 format.</summary>
    public const string Time = "daybook-time";

    /// <summary>The header with the id of the command that produced the event.</summary>
    public const string Command = "daybook-command";

    /// <summary>The header with the transaction id, which all events of one command share.</summary>
    /// <remarks>It equals the command's id, in every partition.</remarks>
    public const string Transaction = "daybook-transaction";

    /// <summary>The header with the total number of events in the event's transaction.</summary>
    /// <remarks>
    /// The count covers all partitions, and includes events that the outlet does not publish. The header is missing if the transaction
    /// spans partitions and was recorded while the book had no outlet.
    /// </remarks>
    public const string TransactionEvents = "daybook-transaction-events";

    /// <summary>The message header with the id of the message or command that caused the event's command, if there is one.</summary>
    public const string Causation = "daybook-causation";

    /// <summary>The message header with the id that all commands and events of one workflow share, if the event has one.</summary>
    public const string Correlation = "daybook-correlation";

    /// <summary>The header with the event's tenant, if it has one.</summary>
    public const string Tenant = "daybook-tenant";

    /// <summary>The header with the event's W3C trace context, if it has one.</summary>
    public const string TraceParent = "traceparent";

    private const string Prefix = "daybook-";

    internal static List<KeyValuePair<string, string>> Of(Producer producer, Guid id, RecordedEvent recorded,
        IReadOnlyDictionary<string, string> others, int? transactionEvents = null)
    {
        var metadata = recorded.Metadata;
        List<KeyValuePair<string, string>> headers =
        [
            new(Id, id.ToString("D")),
            new(Book, producer.Book.ToString("D")),
            new(Outlet, producer.Outlet),
            new(Partition, producer.Partition.ToString()),
            new(Epoch, producer.Epoch.ToString()),
            new(Offset, recorded.Position.Offset.ToString()),
            new(Stream, recorded.Stream.Value),
            new(Version, recorded.Version.Value.ToString(CultureInfo.InvariantCulture)),
            new(Type, recorded.Type),
            new(Time, metadata.Time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)),
            new(Command, metadata.CommandId.ToString()),
            new(Transaction, metadata.CommandId.ToString()),
        ];
        Add(Sequence, OrderKey.TextOf(recorded));
        Add(TransactionEvents, transactionEvents?.ToString(CultureInfo.InvariantCulture));
        Add(Causation, metadata.CausationId);
        Add(Correlation, metadata.CorrelationId);
        Add(Tenant, metadata.Tenant);
        if (!others.Keys.Contains(TraceParent, StringComparer.OrdinalIgnoreCase)) // receivers ignore a context that appears twice
            Add(TraceParent, metadata.TraceParent);
        foreach (var (name, value) in others)
        {
            if (name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase) || name.Length == 0
                || name.Any(c => c is <= ' ' or ':' or >= '\x7f'))
                throw new ArgumentException($"'{name}' is not a valid header name. Use visible ASCII characters without colons; the " +
                    $"prefix '{Prefix}' is reserved.", nameof(others));
            Add(name, value);
        }
        return headers;

        void Add(string name, string? value)
        {
            if (value is not null)
                headers.Add(new(name, Line(value)));
        }
    }

    /// <summary>Some brokers end a header at the end of a line.</summary>
    private static string Line(string value) => value.Any(char.IsControl)
        ? string.Concat(value.Select(c => char.IsControl(c) ? Uri.HexEscape(c <= byte.MaxValue ? c : '?') : c.ToString()))
        : value;
}
