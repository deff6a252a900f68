using System.Globalization;

namespace Daybook.Messaging;

/// <summary>The names of the headers that Daybook adds to published messages to identify their events.</summary>
public static class MessageHeaders
{
    /// <summary>The idempotency id: the same if the event is published again.</summary>
    public const string Id = "daybook-id";

    /// <summary>The id of the book.</summary>
    public const string Book = "daybook-book";

    /// <summary>The name of the outlet.</summary>
    public const string Outlet = "daybook-outlet";

    /// <summary>The event's partition. Each partition is published in order.</summary>
    public const string Partition = "daybook-partition";

    /// <summary>The epoch of the owner that published the message. It never decreases within a partition's log.</summary>
    public const string Epoch = "daybook-epoch";

    /// <summary>The offset of the event's record in the journal of the partition; the events of one record share it.</summary>
    public const string Offset = "daybook-offset";

    /// <summary>The name of the event's stream.</summary>
    public const string Stream = "daybook-stream";

    /// <summary>The event's version in its stream. Versions are consecutive and start at 1.</summary>
    public const string Version = "daybook-version";

    /// <summary>The stored type name.</summary>
    public const string Type = "daybook-type";

    /// <summary>The time at which the event's command was decided, in UTC and ISO 8601 format.</summary>
    public const string Time = "daybook-time";

    /// <summary>The id of the command that produced the event.</summary>
    public const string Command = "daybook-command";

    /// <summary>The id of the transaction: the same for all events of a command, in every partition. It is the command's id.</summary>
    public const string Transaction = "daybook-transaction";

    /// <summary>How many events the transaction has in all partitions, whether or not the outlet selects them. Missing for a transaction
    /// across partitions that was recorded while the book had no outlet.</summary>
    public const string TransactionEvents = "daybook-transaction-events";

    /// <summary>The causation id; missing where the event has none.</summary>
    public const string Causation = "daybook-causation";

    /// <summary>The correlation id; missing where the event has none.</summary>
    public const string Correlation = "daybook-correlation";

    /// <summary>The tenant; missing where the event has none.</summary>
    public const string Tenant = "daybook-tenant";

    /// <summary>The W3C trace context; missing where the event has none.</summary>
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
        Add(TransactionEvents, transactionEvents?.ToString(CultureInfo.InvariantCulture));
        Add(Causation, metadata.CausationId);
        Add(Correlation, metadata.CorrelationId);
        Add(Tenant, metadata.Tenant);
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
