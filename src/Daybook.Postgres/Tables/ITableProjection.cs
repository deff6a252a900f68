using Daybook.Projections;

namespace Daybook.Postgres.Tables;

/// <summary>
/// A projection that maps each event to inserts, updates and deletes in one PostgreSQL table. Mark the class with
/// <see cref="ProjectionAttribute"/>.
/// </summary>
/// <remarks>
/// <para>The changes of a batch are merged by key and written with one statement for each kind of change, in the transaction that moves the
/// checkpoint; no row is read first.</para>
/// <para>The table is <c>projection_NAME_vVERSION</c>. Its columns are the public properties of <typeparamref name="TRow"/> in snake case;
/// those with <see cref="System.ComponentModel.DataAnnotations.KeyAttribute"/> are its key. Take the key from the stream for one row per
/// stream, from the event for rows that several streams share, from the position's partition for one row per partition. When a tenant is
/// deleted, so are the rows that only its events have changed.</para>
/// </remarks>
/// <typeparam name="TRow">A plain record of strings, numbers, booleans, enums, <see cref="Guid"/>, <see cref="DateOnly"/>,
/// <see cref="DateTimeOffset"/> (stored in UTC), or their nullable forms.</typeparam>
public interface ITableProjection<TRow>
    where TRow : class
{
    /// <summary>
    /// Returns the row changes for an event, in order; empty if the event is irrelevant. It must be deterministic and have no side effects.
    /// A row's key must not be null.
    /// </summary>
    IEnumerable<RowChange<TRow>> ChangesOf(ProjectedEvent projected);

    /// <summary>
    /// Returns extra SQL statements to run after Daybook creates the projection's table, such as <c>CREATE INDEX</c> or <c>GRANT</c>.
    /// Default: none.
    /// </summary>
    /// <param name="table">The table, qualified and quoted.</param>
    IEnumerable<string> AlsoCreate(string table) => [];
}

/// <summary>An insert, update or delete of one row in a projection's PostgreSQL table.</summary>
/// <typeparam name="TRow">The row type.</typeparam>
/// <param name="Kind">Whether the row is replaced, incremented or deleted. The first two insert it if it is missing.</param>
/// <param name="Row">The row's column values. A delete uses only the primary key properties.</param>
public readonly record struct RowChange<TRow>(RowChangeKind Kind, TRow Row)
    where TRow : class
{
    /// <summary>The properties whose columns change in an existing row; null for all.</summary>
    internal string[]? Properties { get; private init; }

    /// <summary>Limits a <c>Set</c> or an <c>Add</c> to some columns of an existing row. A missing row is still inserted whole.</summary>
    /// <param name="properties">The names of properties outside the key. With none, an existing row stays as it is.</param>
    /// <example>
    /// <code>
    /// RowChange.Set(new OrderRow(order) { State = OrderState.Shipped }).Only(nameof(OrderRow.State))
    /// </code>
    /// </example>
    public RowChange<TRow> Only(params string[] properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        return this with { Properties = [.. properties] };
    }
}

/// <summary>
/// How a projection changes a row of its PostgreSQL table: by inserting or replacing it, incrementing its numbers, or deleting it.
/// </summary>
public enum RowChangeKind
{
    /// <summary>Inserts or replaces the row.</summary>
    Set,

    /// <summary>
    /// Increments the existing row's numeric columns by the given values, and replaces its other columns. Inserts the row if it does not
    /// exist.
    /// </summary>
    Add,

    /// <summary>Deletes the row if it exists.</summary>
    Delete,
}

/// <summary>Factory methods for the row changes that a table projection returns. They infer the row type.</summary>
public static class RowChange
{
    /// <inheritdoc cref="RowChangeKind.Set"/>
    public static RowChange<TRow> Set<TRow>(TRow row)
        where TRow : class => new(RowChangeKind.Set, row);

    /// <inheritdoc cref="RowChangeKind.Add"/>
    public static RowChange<TRow> Add<TRow>(TRow row)
        where TRow : class => new(RowChangeKind.Add, row);

    /// <inheritdoc cref="RowChangeKind.Delete"/>
    public static RowChange<TRow> Delete<TRow>(TRow row)
        where TRow : class => new(RowChangeKind.Delete, row);
}
