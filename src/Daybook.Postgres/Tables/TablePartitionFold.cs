using Daybook.Postgres.Schema;
using Daybook.Postgres.Watching;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Tables;

/// <summary>The rows that a batch changes: merged by key in memory, and written with one statement for each kind of change.</summary>
internal sealed class TablePartitionFold<TRow>(TableTarget<TRow> target, ITableProjection<TRow> code) : IPartitionFold
    where TRow : class
{
    private const int BytesPerRow = 160;

    private readonly Dictionary<RowKey, PendingRow> _last = [];
    private readonly List<PendingRow> _rows = [];
    private readonly int[] _keys = [.. target.Columns.Index().Where(c => c.Item.IsKey).Select(c => c.Index)];
    private readonly HashSet<string> _deleted = new(StringComparer.Ordinal);
    private long? _ownersSize;
    private JournalOffset _planned;
    private JournalOffset _apartUpTo;
    private bool _apart;

    /// <summary>Whether the table will be empty before the writes. All changes of a row then merge into one.</summary>
    internal bool StartsEmpty { get; init; }

    /// <summary>An estimate of the memory that the rows take.</summary>
    internal long Bytes => _rows.Count == 0 ? 0 : _rows.Count * (BytesPerRow + (2L * _rows[^1].Size));

    public void Plan(ProjectionBatch batch, JournalOffset from)
    {
        _planned = batch.Next;
        _apart = batch.First < _apartUpTo;
        Merge(batch, from);
        target.Weight.Note(batch.Events.Count, _rows.Select(static row => row.Size));
    }

    /// <summary>Adds the changes of the events from an offset on.</summary>
    internal void Merge(ProjectionBatch batch, JournalOffset from)
    {
        foreach (var projected in batch.Events)
        {
            if (projected.Recorded.Position.Offset < from)
                continue;
            if (projected.Body is TenantDeleted { Tenant: var deleted } && StreamIdExtensions.IsTenantName(deleted))
                _deleted.Add(deleted);
            try
            {
                foreach (var change in code.ChangesOf(projected) ?? throw Bad("ChangesOf returned null"))
                    Change(change, projected.Recorded, RowOwners.TenantOf(projected));
            }
            catch (Exception error)
            {
                throw PoisonEventException.UnlessOutage(target.Build.Projection.Name, projected.Recorded, error);
            }
        }
    }

    public NpgsqlBatchCommand? Load() => _rows.Count + _deleted.Count > 0 ? target.Owners.Measure() : null;

    public async ValueTask LoadedAsync(NpgsqlDataReader rows, CancellationToken cancellationToken) =>
        _ownersSize = await rows.ReadAsync(cancellationToken).ConfigureAwait(false) ? rows.GetValue(0) as long? : null;

    public ValueTask FoldAsync(NpgsqlTransaction transaction, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public IEnumerable<NpgsqlBatchCommand> Writes()
    {
        var writes = Ordered().GroupBy(r => (r.Round, r.Kind, r.IsMerged, r.Chosen)).Select(g => Write([.. g]));
        var changed = _last.Values.OrderBy(r => r.Key);
        if (target.Events is { } events && _rows.Count > 0)
            writes = writes.Append(WriteEvents(events, [.. changed]));
        var hasOwners = _ownersSize is not null || _last.Values.Any(r => r.Owner.Tenant is not null);
        return (hasOwners ? target.Owners.Writes(changed, _ownersSize) : []).Concat(writes)
            .Concat(_deleted.SelectMany(tenant => target.DeletesOf(tenant, hasOwners)));
    }

    public bool TakeApart()
    {
        if (_apart)
            return false;
        _apartUpTo = _planned;
        return true;
    }

    /// <summary>The server does not name the row that it refused, so the rows are written one by one in order, and rolled back.</summary>
    public async ValueTask<PoisonEventException?> BlameAsync(NpgsqlConnection connection, Exception refused,
        CancellationToken cancellationToken)
    {
        await using var transaction = await connection.BeginMarkedAsync(cancellationToken).ConfigureAwait(false);
        foreach (var row in Ordered())
        {
            await using var batch = new NpgsqlBatch(connection)
            {
                BatchCommands = { Write([row]), new("set constraints all immediate") },
            };
            try
            {
                await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException error) when (PostgresErrors.IsBadValue(error))
            {
                return new PoisonEventException(target.Build.Projection.Name, row.ChangedBy,
                    new DaybookException(ErrorCode.InvalidArgument, Refused(row, error), error));
            }
        }
        return null;
    }

    public void Clear()
    {
        _last.Clear();
        _rows.Clear();
        _last.TrimExcess();
        _rows.TrimExcess();
        _deleted.Clear();
        _ownersSize = null;
    }

    private void Change(RowChange<TRow> change, RecordedEvent by, string? tenant)
    {
        if (change.Row is null)
            throw Bad("a change has no row");
        if (!Enum.IsDefined(change.Kind))
            throw Bad($"the kind of change {change.Kind} is unknown");
        var chosen = ColumnChoice.Of(change, target.Columns);
        target.TenantKey?.Check(change.Row, by);
        object?[] values = [.. target.Columns.Select(c => c.IsKey || change.Kind != RowChangeKind.Delete ? c.ValueOf(change.Row) : null)];
        var key = new RowKey(Array.ConvertAll(_keys, i => values[i]!));
        if (StartsEmpty && !_last.ContainsKey(key))
        {
            var absent = default(RowOwner).After(RowChangeKind.Delete, tenant);
            _rows.Add(_last[key] = new PendingRow(target.Columns, key, 0, RowChangeKind.Delete, default, values, by) { Owner = absent });
        }
        var owner = (_last.TryGetValue(key, out var row) ? row.Owner : default).After(change.Kind, tenant);
        if (row is null || _apart || !row.TryChange(change.Kind, chosen, values, by))
        {
            row = new PendingRow(target.Columns, key, row is null ? 0 : row.Round + 1, change.Kind, chosen, values, by);
            _rows.Add(_last[key] = row);
        }
        row.Owner = owner;
    }

    private IEnumerable<PendingRow> Ordered() => _rows.OrderBy(r => r.Round).ThenBy(r => r.Key);

    /// <summary>Writes rows that share a statement.</summary>
    private NpgsqlBatchCommand Write(List<PendingRow> rows)
    {
        var command = new NpgsqlBatchCommand(target.StatementFor(rows[0]));
        foreach (var (at, column) in target.Columns.Index().Where(c => target.Sent(rows[0].Kind).Contains(c.Item)))
            command.Parameters.Add(column.Values([.. rows.Select(r => r.Values[at])]));
        return command;
    }

    private NpgsqlBatchCommand WriteEvents(string sql, IReadOnlyCollection<PendingRow> rows)
    {
        var command = new NpgsqlBatchCommand(sql);
        foreach (var at in _keys)
            command.Parameters.Add(target.Columns[at].Values([.. rows.Select(r => r.Values[at])]));
        command.Parameters.Add(ShadowEvents.Values(rows.Select(r => r.ChangedBy)));
        return command;
    }

    // The server names the column in some errors only.
    private string Refused(PendingRow row, PostgresException error)
    {
        var numbers = target.Columns.Index()
            .Where(c => c.Item.IsNumber && !c.Item.IsKey && row.Kind == RowChangeKind.Add && row.Chosen.Has(c.Index))
            .Where(c => row.Values[c.Index] is not null)
            .Select(c => FormattableString.Invariant($"{row.Values[c.Index]} to {c.Item.Name}")).ToList();
        var adding = numbers.Count == 0 ? "" : $"; it adds {string.Join(", ", numbers)}";
        return $"the row with key {row.Key} of {target.Table} was rejected with {error.SqlState}: {error.MessageText}{adding}";
    }

    private DaybookException Bad(string what) => new(ErrorCode.InvalidArgument, $"{what}, of projection {target.Build.Projection}");
}
