namespace Daybook;

/// <summary>Makes the events of a book available to SQL.</summary>
public static class EventsTableBuilderExtensions
{
    /// <summary>
    /// Copies every event to the table <c>projection_events</c> in the read model database (PostgreSQL or SQLite), so that you can query
    /// events with SQL.
    /// </summary>
    /// <remarks>
    /// It adds a projection named <c>events</c>. Bodies are JSON, without personal data. Rows change or disappear when their events are
    /// redacted or deleted. With read models in memory, as in a test, there is no table. A second call has no effect.
    /// </remarks>
    /// <param name="builder">The book.</param>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>: another projection is named
    /// <c>events</c>.</exception>
    public static DaybookBuilder AddEventsTable(this DaybookBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Projections.AddEventsTable();
        return builder;
    }
}
