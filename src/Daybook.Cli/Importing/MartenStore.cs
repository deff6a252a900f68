using System.Data;
using System.Runtime.CompilerServices;
using Daybook.Postgres.Schema;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Cli.Importing;

/// <summary>Reads the event store of Marten with plain SQL, in one snapshot of the database.</summary>
internal sealed class MartenStore : IAsyncDisposable
{
    private const string DefaultTenant = "*DEFAULT*";

    /// <summary>How long Marten's own readers wait at a gap.</summary>
    private static readonly TimeSpan s_gapPatience = TimeSpan.FromSeconds(3);

    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnection _connection;
    private readonly MartenTables _tables;
    private string _isWanted = "true";

    private MartenStore(NpgsqlDataSource source, NpgsqlConnection connection, MartenTables tables) =>
        (_source, _connection, _tables) = (source, connection, tables);

    private string IsVisible => $"not {_tables.IsTombstone} and not {_tables.IsSkipped} and {_isWanted}";

    private string IsCopied => $"{IsVisible} and e.seq_id <= {Last}";

    /// <summary>The number of the last event to copy.</summary>
    private long Last { get; init; }

    /// <summary>Opens a store.</summary>
    /// <param name="connectionString">The Npgsql connection string.</param>
    /// <param name="schema">The schema of the events.</param>
    /// <exception cref="DaybookException">There is no event store in the schema, or Daybook does not know its format.</exception>
    public static async Task<MartenStore> OpenAsync(string connectionString, string schema)
    {
        var source = NpgsqlDataSource.Create(connectionString);
        try
        {
            var connection = await source.OpenConnectionAsync().ConfigureAwait(false);
            var tables = await MartenTables.ReadAsync(connection, schema).ConfigureAwait(false);
            var last = await FindLastAsync(connection, tables).ConfigureAwait(false);
            await using (var begin = new NpgsqlCommand("begin isolation level repeatable read read only", connection))
                await begin.ExecuteNonQueryAsync().ConfigureAwait(false);
            await connection.ExecuteAsync(ServerTimeouts.Lift, CancellationToken.None).ConfigureAwait(false);
            return new MartenStore(source, connection, tables) { Last = last };
        }
        catch
        {
            await source.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The types of all events.</summary>
    public Task<List<MartenType>> EventTypesAsync() => RowsAsync(
        $"select distinct e.type, {_tables.Class} from {_tables.Events} e where {IsCopied} order by 1, 2",
        row => new MartenType(row.GetString(0), row.GetString(1)));

    /// <summary>Hides the events of these types from all later calls.</summary>
    public void LeaveOut(IEnumerable<MartenType> types) => _isWanted = string.Join(" and ",
        types.Select(type => $"not (e.type = {Literal(type.Alias)} and {_tables.Class} = {Literal(type.Class)})").Prepend("true"));

    /// <summary>Each <see cref="MartenStream.Type"/>, with the id of one such stream.</summary>
    public Task<List<(string Type, string Id)>> StreamTypesAsync() => RowsAsync(
        $"select type, min(id) from ({_tables.SelectStreams(IsCopied)}) s (tenant_id, id, type) group by 1 order by 1",
        row => (row.GetString(0), row.GetString(1)));

    /// <summary>Each tenant but the default one, once for each alias that its streams have.</summary>
    public Task<List<(string Tenant, string Type)>> TenantsAsync() => RowsAsync(
        $"""
        select distinct tenant_id, type from ({_tables.SelectStreams($"{IsCopied} and e.tenant_id <> '{DefaultTenant}'")})
            s (tenant_id, id, type) order by 1, 2
        """, row => (row.GetString(0), row.GetString(1)));

    /// <summary>The aliases with streams that several tenants have appended to, each with the id of one such stream.</summary>
    public async Task<List<(string Type, string Id)>> SharedStreamsAsync() => _tables.HasStreamsPerTenant ? [] : await RowsAsync(
        $"""
        select distinct on (type) type, id from ({_tables.SelectStreams(IsCopied)}) s (tenant_id, id, type)
        group by type, id having count(*) > 1 order by type, id
        """, row => (row.GetString(0), row.GetString(1))).ConfigureAwait(false);

    /// <summary>The snake-case names in the bodies of events, the most frequent first.</summary>
    /// <param name="except">Names to leave out.</param>
    /// <param name="most">How many to return.</param>
    /// <param name="ignored">A regular expression for further names to leave out.</param>
    /// <returns>Each name, and whether it is a member of an event that is all in lower case.</returns>
    public Task<List<(string Name, bool IsMember)>> SnakeCaseNamesAsync(string[] except, int most, string ignored) => RowsAsync(
        _tables.SelectNames(IsCopied), row => (row.GetString(0), row.GetBoolean(1)), MemberNames.SnakeCase, except, most, ignored);

    /// <inheritdoc cref="MartenTables.SelectNamesOfCasing"/>
    public Task<List<string>> NamesOfCasingAsync(string pattern, string[] except, int most, string ignored) =>
        RowsAsync(_tables.SelectNamesOfCasing(IsCopied), row => row.GetString(0), pattern, except, most, ignored);

    /// <inheritdoc cref="MartenTables.SelectTypeNames"/>
    public Task<IReadOnlyList<string>> TypeNamesAsync() => TextsAsync(_tables.SelectTypeNames(IsCopied));

    /// <inheritdoc cref="MartenTables.SelectTypesWithReferences"/>
    public Task<IReadOnlyList<string>> TypesWithReferencesAsync() => TextsAsync(_tables.SelectTypesWithReferences(IsCopied));

    /// <summary>How many streams are archived.</summary>
    public async Task<long> ArchivedAsync()
    {
        await using var count = new NpgsqlCommand($"select count(*) from {_tables.Streams} where is_archived", _connection);
        return (long)(await count.ExecuteScalarAsync().ConfigureAwait(false))!;
    }

    /// <summary>The ids of the events that are marked as skipped.</summary>
    public async Task<HashSet<Guid>> SkippedAsync() =>
        [.. (await TextsAsync($"select e.id::text from {_tables.Events} e where {_tables.IsSkipped}").ConfigureAwait(false))
            .Select(Guid.Parse)];

    /// <summary>The streams that lack some of their events: those that Marten has compacted, or the others.</summary>
    public Task<IReadOnlyList<string>> IncompleteAsync(bool compacted) => TextsAsync(
        $"""
        select e.stream_id::text from {_tables.Events} e where not {_tables.IsTombstone} group by {_tables.StreamKey}
        having {(compacted ? "" : "count(*) < max(e.version) and not")} bool_or({_tables.IsCompacted}) order by 1
        """);

    /// <summary>Whether the store is set up for tags (dynamic consistency boundaries), or has any.</summary>
    public async Task<bool> HasTagsAsync() =>
        (await TextsAsync($"{_tables.TagTables} union all select 'tags' from {_tables.Events} e where {_tables.HasTags} limit 1")
            .ConfigureAwait(false)).Count > 0;

    /// <summary>Whether each tenant has its own sequence of numbers, so that there is no order among tenants.</summary>
    public async Task<bool> NumbersByTenantAsync() => (await TextsAsync(
        $"select '' from (select seq_id from {_tables.Events} order by 1 limit 1000) e having count(*) > count(distinct seq_id)")
        .ConfigureAwait(false)).Count > 0;

    /// <summary>How many events there are to copy.</summary>
    public async Task<long> CountAsync()
    {
        await using var count = new NpgsqlCommand($"select count(*) from {_tables.Events} e where {IsCopied}", _connection);
        count.CommandTimeout = 0;
        return (long)(await count.ExecuteScalarAsync().ConfigureAwait(false))!;
    }

    /// <summary>Reads all events in the <see cref="VersionOrder"/>, archived ones too, but not skipped ones.</summary>
    public async IAsyncEnumerable<MartenEvent> ReadAsync()
    {
        var overtaken = await RowsAsync(_tables.SelectOvertaken(IsVisible),
            row => KeyValuePair.Create((Tenant(row, 0), row.GetInt64(1)), row.GetInt64(2))).ConfigureAwait(false);
        await foreach (var e in VersionOrder.RestoreAsync(ReadByNumberAsync(), overtaken.ToDictionary()).ConfigureAwait(false))
            yield return e;
    }

    /// <summary>Reads the streams that have events to copy, in no order.</summary>
    public async IAsyncEnumerable<MartenStream> ReadStreamsAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await using var command = new NpgsqlCommand(_tables.SelectStreams(IsCopied), _connection) { CommandTimeout = 0 };
        await using var rows = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        while (await rows.ReadAsync(cancellationToken).ConfigureAwait(false))
            yield return Stream(rows, 0);
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync().ConfigureAwait(false);
        await _source.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>A recent gap in the numbers may be an append in flight. The next run could only copy it out of order.</summary>
    private static async Task<long> FindLastAsync(NpgsqlConnection connection, MartenTables tables)
    {
        await using var command = new NpgsqlCommand(
            $"""
            select coalesce(max(seq_id), 0), (max(seq_id) - min(seq_id) >= count(*) and max(timestamp) > now() - interval '1 min') is true
            from (select seq_id, timestamp from {tables.Events} order by 1 desc limit 10000) e
            """, connection) { CommandTimeout = 0 };
        await using var row = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        if (row.GetBoolean(1))
            await Scheduler.ThreadPool.DelayAsync(s_gapPatience, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
        return row.GetInt64(0);
    }

    private async IAsyncEnumerable<MartenEvent> ReadByNumberAsync()
    {
        await using var command = new NpgsqlCommand(_tables.Select(IsCopied), _connection) { CommandTimeout = 0 };
        await using var rows = await command.ExecuteReaderAsync(CommandBehavior.SequentialAccess).ConfigureAwait(false);
        while (await rows.ReadAsync().ConfigureAwait(false))
            yield return Event(rows);
    }

    // In the order of the columns, which sequential access demands.
    private MartenEvent Event(NpgsqlDataReader row)
    {
        var (sequence, id) = (row.GetInt64(0), row.GetGuid(1));
        var stream = Stream(row, 2);
        var version = row.GetInt64(5);
        var type = new MartenType(row.GetString(6), row.GetString(7));
        if (row.GetBoolean(8))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The event {sequence} of type '{type.Alias}' has a binary body (UseBinarySerializer); only JSON can be imported.");
        return new MartenEvent(sequence, id, stream, version, type, row.GetFieldValue<byte[]>(9), row.GetFieldValue<DateTimeOffset>(10))
        {
            CausationId = Text(row, 11), CorrelationId = Text(row, 12), User = Text(row, 13), Headers = Text(row, 14),
            IsArchived = row.GetBoolean(15), HasStreamOfTenant = _tables.HasStreamsPerTenant,
        };
    }

    private static string Literal(string text) =>
        $"E'{text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'";

    private static MartenStream Stream(NpgsqlDataReader row, int first) =>
        new(Tenant(row, first), row.GetString(first + 1), row.GetString(first + 2));

    private static string? Tenant(NpgsqlDataReader row, int column) =>
        row.GetString(column) is var tenant && tenant == DefaultTenant ? null : tenant;

    private static string? Text(NpgsqlDataReader row, int column) =>
        row.IsDBNull(column) || row.GetString(column) is not { Length: > 0 } text ? null : text;

    private async Task<IReadOnlyList<string>> TextsAsync(string sql) => await RowsAsync(sql, row => row.GetString(0)).ConfigureAwait(false);

    private async Task<List<T>> RowsAsync<T>(string sql, Func<NpgsqlDataReader, T> read, params object[] parameters)
    {
        await using var command = new NpgsqlCommand(sql, _connection) { CommandTimeout = 0 };
        foreach (var value in parameters)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        var all = new List<T>();
        while (await rows.ReadAsync().ConfigureAwait(false))
            all.Add(read(rows));
        return all;
    }
}
