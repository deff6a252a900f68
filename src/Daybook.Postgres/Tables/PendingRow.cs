namespace Daybook.Postgres.Tables;

/// <summary>
/// The pending change of a row. It stands for several changes where applying it equals applying all of them in order. A change that cannot
/// be merged into it is written after it, in the next round.
/// </summary>
internal sealed class PendingRow(IReadOnlyList<TableColumn> columns, RowKey key, int round, RowChangeKind kind, ColumnChoice chosen,
    object?[] values, RecordedEvent by)
{
    internal RowKey Key => key;

    /// <summary>From 0; a row has one change in each round.</summary>
    internal int Round => round;

    internal RowChangeKind Kind { get; private set; } = kind;

    internal ColumnChoice Chosen { get; private set; } = chosen;

    internal object?[] Values { get; private set; } = values;

    /// <summary>The stored size of a document that takes about as much memory.</summary>
    internal int Size
    {
        get
        {
            var size = 64;
            foreach (var value in Values)
                size += 8 + ((value as string)?.Length ?? 0);
            return size;
        }
    }

    /// <summary>Whether it stands for several additions to a row that is unknown here.</summary>
    internal bool IsMerged { get; private set; }

    /// <summary>The last event that changed it, which a failed write is attributed to.</summary>
    internal RecordedEvent ChangedBy { get; private set; } = by;

    /// <summary>Whose changes the batch has had for its key so far.</summary>
    internal RowOwner Owner { get; set; }

    /// <summary>Merges another change, or leaves it to the next round.</summary>
    /// <exception cref="OverflowException">A sum is beyond the range of its type.</exception>
    internal bool TryChange(RowChangeKind kind, ColumnChoice chosen, object?[] values, RecordedEvent by)
    {
        if (Kind == RowChangeKind.Add)
        {
            // The stored row may make an addition fail, so no later change may replace it.
            if (kind != RowChangeKind.Add || chosen != Chosen || !TryMerge(ref values))
                return false;
        }
        else if (Kind == RowChangeKind.Delete || kind == RowChangeKind.Delete)
        {
            Kind = kind == RowChangeKind.Delete ? kind : RowChangeKind.Set;
            Chosen = default;
        }
        else if (kind == RowChangeKind.Add && !Chosen.IsAll)
        {
            return false; // only a row that was set whole has a known sum
        }
        else
        {
            values = kind == RowChangeKind.Set && chosen.IsAll ? values : After(kind, chosen, values);
            Chosen = Chosen.Union(chosen);
        }
        Values = values;
        ChangedBy = by;
        return true;
    }

    private object?[] After(RowChangeKind kind, ColumnChoice chosen, object?[] values) =>
    [
        .. columns.Select((c, i) =>
            c.IsKey || !chosen.Has(i) ? Values[i] : kind == RowChangeKind.Add ? c.Sum(Values[i], values[i]) : values[i]),
    ];

    private bool TryMerge(ref object?[] values)
    {
        var merged = (object?[])Values.Clone();
        for (var i = 0; i < columns.Count; i++)
        {
            if (!columns[i].IsKey && Chosen.Has(i) && !columns[i].TryMerge(Values[i], values[i], out merged[i]))
                return false;
        }
        values = merged;
        IsMerged = true;
        return true;
    }
}

/// <summary>The key values of a row.</summary>
internal readonly struct RowKey(object[] values) : IEquatable<RowKey>, IComparable<RowKey>
{
    private readonly object[] _values = values;

    internal object this[int column] => _values[column];

    public bool Equals(RowKey other) => _values.AsSpan().SequenceEqual(other._values);

    public override bool Equals(object? obj) => obj is RowKey other && Equals(other);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        foreach (var value in _values)
            hash.Add(value);
        return hash.ToHashCode();
    }

    /// <inheritdoc/>
    public override string ToString() => string.Join(", ", _values.Select(v => FormattableString.Invariant($"{v}")));

    /// <summary>An arbitrary order that is the same on every node.</summary>
    public int CompareTo(RowKey other)
    {
        for (var i = 0; i < _values.Length; i++)
        {
            var order = _values[i] is string text ? string.CompareOrdinal(text, (string)other._values[i])
                : Comparer<object>.Default.Compare(_values[i], other._values[i]);
            if (order != 0)
                return order;
        }
        return 0;
    }
}
