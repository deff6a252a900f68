namespace Daybook.Projections;

/// <summary>A row of the events table. It is the <see cref="ProjectedEvent.Body"/> of the events that the table's writer gets. No text has
/// U+0000, and the JSON is acceptable to <c>jsonb</c>.</summary>
internal sealed record EventRow
{
    /// <summary>The columns in the order of the table, which is that of the properties. The first four are the key.</summary>
    public const string Columns = $"{FirstColumns}, sequence";

    /// <summary>The columns that tables of 0.4.0 have, and that it writes after a rollback.</summary>
    public const string FirstColumns =
        "partition, position, stream, version, type, time, tenant, command_id, transaction_id, correlation_id, causation_id, tags, body";

    public required Position Position { get; init; }

    public required string Stream { get; init; }

    public required long Version { get; init; }

    public required string Type { get; init; }

    /// <summary>In UTC.</summary>
    public required DateTime Time { get; init; }

    public required string? Tenant { get; init; }

    public required Guid CommandId { get; init; }

    public required string TransactionId { get; init; }

    public required string? CorrelationId { get; init; }

    public required string? CausationId { get; init; }

    /// <summary>A JSON array in UTF-8; null for an event of one stream.</summary>
    public required byte[]? Tags { get; init; }

    /// <summary>JSON in UTF-8; null if the event has no JSON form.</summary>
    public required byte[]? Body { get; init; }

    /// <summary>Sorts in the book's order by record; null for an event from below level 0.5.0.</summary>
    public required string? Sequence { get; init; }

    /// <summary>The value of the row's <see cref="TableMark.OfType"/> mark.</summary>
    public required string Omitted { get; init; }

    /// <inheritdoc cref="RecordOrigin.PreparedIn"/>
    public required LedgerId? PreparedIn { get; init; }

    /// <summary>The rows of a batch, from an offset on.</summary>
    public static List<EventRow> In(ProjectionBatch batch, JournalOffset from) =>
        [.. batch.Events.Select(projected => (EventRow)projected.Body).Where(row => row.Position.Offset >= from)];
}
