namespace Daybook.Postgres.Tables;

/// <summary>The columns that a change sets in an existing row. The default has all.</summary>
/// <param name="Flags">A 1 or a 0 for each column, so that equal choices are equal values.</param>
internal readonly record struct ColumnChoice(string? Flags)
{
    internal bool IsAll => Flags is null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the change names a column it cannot set.</exception>
    internal static ColumnChoice Of<TRow>(RowChange<TRow> change, IReadOnlyList<TableColumn> columns)
        where TRow : class
    {
        if (change.Properties is not { } chosen)
            return default;
        if (change.Kind == RowChangeKind.Delete)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "A Delete removes the whole row, so it cannot have Only. To empty some columns, Set them to null");
        var settable = columns.Where(c => !c.IsKey).Select(c => c.Property);
        foreach (var unknown in chosen.Where(name => !settable.Contains(name)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Only names '{unknown}', which is no property of {typeof(TRow).Name} outside its key. Choose from " +
                string.Join(", ", settable));
        return new(new string([.. columns.Select(c => chosen.Contains(c.Property) ? '1' : '0')]));
    }

    internal bool Has(int column) => Flags is null || Flags[column] == '1';

    internal ColumnChoice Union(ColumnChoice other) =>
        Flags is null || other.Flags is null ? default : new(new string([.. Flags.Zip(other.Flags, (x, y) => x == '1' ? x : y)]));
}
