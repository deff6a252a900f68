using Npgsql;

namespace Daybook.Cli.Importing;

/// <summary>
/// The tables of a Marten event store. Marten records no version of its schema, and columns depend on its options. So the columns show
/// whether the format is known: one that is missing or not known here could change the meaning of the others.
/// </summary>
internal sealed class MartenTables
{
    private const string Known = "Marten 7 to 9";
    private const string StreamType =
        $"coalesce(s.type, '') || case when e.is_archived and r.stream_id is not null then '{MartenStream.BeforeRestart}' else '' end";

    private static readonly string[] s_required = ["seq_id", "id", "stream_id", "version", "data", "type", "timestamp", "tenant_id",
        "is_archived"];
    private static readonly string[] s_optional = ["mt_dotnet_type", "bdata", "correlation_id", "causation_id", "headers", "user_name",
        "is_skipped", "tags"];

    private readonly HashSet<string> _columns;
    private readonly string _sameStream;

    private MartenTables(string schema, HashSet<string> columns, string sameStream)
    {
        (Events, Streams) = ($"{schema}.mt_events", $"{schema}.mt_streams");
        (_columns, _sameStream) = (columns, sameStream);
    }

    /// <summary>The table of events, qualified and quoted.</summary>
    public string Events { get; }

    /// <summary>The table of streams, qualified and quoted.</summary>
    public string Streams { get; }

    /// <summary>Whether each tenant has its own streams (conjoined tenancy). Otherwise several tenants can append to one.</summary>
    public bool HasStreamsPerTenant { get; private init; }

    /// <summary>The columns that identify the stream of event <c>e</c>.</summary>
    public string StreamKey => HasStreamsPerTenant ? "e.stream_id, e.tenant_id" : "e.stream_id";

    /// <summary>The condition that event <c>e</c> is marked as skipped, which hides it from aggregates and projections.</summary>
    public string IsSkipped => _columns.Contains("is_skipped") ? "coalesce(e.is_skipped, false)" : "false";

    /// <summary>The condition that event <c>e</c> is the snapshot which replaced the earlier events of a compacted stream.</summary>
    public string IsCompacted => $"(e.type ilike 'compacted<%' or coalesce({Text("mt_dotnet_type")}, '') like '%Events.Compacted`1%')";

    /// <summary>The <see cref="MartenType.Class"/> of event <c>e</c>. The arguments of a generic class are stored with versions.</summary>
    public string Class => $"regexp_replace(coalesce({Text("mt_dotnet_type")}, ''), ', (Version|Culture|PublicKeyToken)=[^],]*', '', 'g')";

    /// <summary>The condition that event <c>e</c> only fills the number of an append that failed. An application's class can have the same
    /// alias. Marten's has moved between assemblies, and is stored in a stream whose version stays 0.</summary>
    public string IsTombstone =>
        $"""
        case when {Text("mt_dotnet_type")} <> ''
            then {Text("mt_dotnet_type")} like any (array['%.Tombstone, Marten', '%.Tombstone, JasperFx.Events'])
            else e.type = 'tombstone' and not exists (select from {Streams} s where {_sameStream} and s.version > 0) end
        """;

    /// <summary>The condition that event <c>e</c> has tags in the table of events.</summary>
    public string HasTags => $"coalesce({Text("tags")}, '') <> ''";

    /// <summary>The statement that selects the tables in which Marten keeps tags otherwise.</summary>
    public string TagTables =>
        $"""
        select relname::text from pg_class where relkind in ('r', 'p') and starts_with(relname, 'mt_event_tag_')
            and relnamespace = (select relnamespace from pg_class
                where oid = '{Events.Replace("'", "''", StringComparison.Ordinal)}'::regclass)
        """;

    /// <summary>The events <c>e</c> with their streams <c>s</c>, and with <c>r</c> if the stream has archived and live events.</summary>
    private string EventsOfStreams =>
        $"""
        {Events} e left join {Streams} s on {_sameStream}
        left join (select {StreamKey} from {Events} e group by {StreamKey} having bool_or(e.is_archived) and not bool_and(e.is_archived)) r
            on r.stream_id = e.stream_id{(HasStreamsPerTenant ? " and r.tenant_id = e.tenant_id" : "")}
        """;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no event store, or one of an unknown
    /// format.</exception>
    public static async Task<MartenTables> ReadAsync(NpgsqlConnection connection, string schema)
    {
        var columns = (await NamesAsync(
            connection, "select column_name::text from information_schema.columns where table_schema = $1 and table_name = 'mt_events'",
            schema).ConfigureAwait(false)).ToHashSet();
        if (columns.Count == 0)
            throw Bad($"The schema '{schema}' of database '{connection.Database}' holds no event store of Marten: it has no table " +
                "mt_events. Check --from and --from-schema.");
        if (s_required.Where(c => !columns.Contains(c)).ToList() is { Count: > 0 } missing)
            throw Bad($"The table {schema}.mt_events has no column {string.Join(", ", missing)}: it was made by a Marten older than " +
                $"those known here ({Known}). Let a newer Marten migrate it first.");
        if (columns.Except(s_required).Except(s_optional).Order().ToList() is { Count: > 0 } unknown)
            throw Bad($"The table {schema}.mt_events has the column {string.Join(", ", unknown)}, which is not known here: " +
                $"it was made by a Marten newer than {Known}, or changed by hand. Use a newer Daybook, or import from a copy without " +
                "that column.");
        var key = await NamesAsync(
            connection,
            """
            select a.attname::text from pg_index i join pg_attribute a on a.attrelid = i.indrelid and a.attnum = any (i.indkey::int2[])
            where i.indrelid = format('%I.mt_streams', $1)::regclass and i.indisprimary
            """,
            schema).ConfigureAwait(false);
        // Depending on options, the same id may stand for a stream of each tenant, and for an archived one beside the one that is used.
        return new MartenTables(
            new NpgsqlCommandBuilder().QuoteIdentifier(schema), columns,
            string.Join(" and ", key.Select(c => c == "id" ? "s.id = e.stream_id" : $"s.{c} = e.{c}")))
        {
            HasStreamsPerTenant = key.Contains("tenant_id"),
        };
    }

    /// <summary>The statement that selects events in order.</summary>
    public string Select(string where) =>
        $"""
        select e.seq_id, e.id, e.tenant_id, e.stream_id::text, {StreamType}, e.version::bigint, e.type, {Class},
            {(_columns.Contains("bdata") ? "e.bdata is not null" : "false")},
            convert_to(e.data::text, 'UTF8'), e.timestamp, {Text("causation_id")}, {Text("correlation_id")},
            {Text("user_name")}, {Text("headers")}, coalesce(e.is_archived, false)
        from {EventsOfStreams} where {where} order by e.seq_id, e.tenant_id
        """;

    /// <summary>The tenant, id and aggregate of the streams that have such events.</summary>
    public string SelectStreams(string where) =>
        $"select distinct e.tenant_id, e.stream_id::text, {StreamType} from {EventsOfStreams} where {where}";

    /// <summary>The tenant and number of each such event for which an earlier version has a higher number, and the highest of those.
    /// An archived stream may have been started again, with versions of its own.</summary>
    public string SelectOvertaken(string where) =>
        $"""
        select tenant_id, seq_id, highest from (
            select e.tenant_id, e.seq_id,
                max(e.seq_id) over (partition by {StreamKey}, e.is_archived order by e.version, e.seq_id) as highest
            from {Events} e where {where}) e
        where highest > seq_id
        """;

    /// <summary>
    /// The names in such events that match <c>$1</c> but not <c>$4</c> and are not in <c>$2</c>, the most frequent first and at most
    /// <c>$3</c>. The second column says whether the name is a member of an event that has no name with a capital.
    /// </summary>
    /// <remarks>An event whose own members have capitals was not written in snake case, so its nested names are dictionary keys or were
    /// given explicitly. Those count only if some event of the store has a matching member.</remarks>
    public string SelectNames(string where) =>
        $"""
        with bodies as not materialized (
            select body, exists (select from jsonb_object_keys(body) name where name ~ '[A-Z]') as has_capitals
            from (select case jsonb_typeof(e.data::jsonb) when 'object' then e.data::jsonb else jsonb_build_object('', e.data) end as body
                from {Events} e where {where}) e)
        select name, bool_or(body ? name and not has_capitals)
        from bodies, jsonb_path_query(body, 'strict $.** ? (@.type() == "object")') part, jsonb_object_keys(part) name
        where (not has_capitals or exists (select from bodies other, jsonb_object_keys(other.body) own where own ~ $1))
            and name ~ $1 and name <> all ($2) and name !~ $4
        group by name order by count(*) desc, name limit $3
        """;

    /// <summary>The names at any depth of such events that match <c>$1</c> but not <c>$4</c> and are not in <c>$2</c>, the most frequent
    /// first and at most <c>$3</c>.</summary>
    public string SelectNamesOfCasing(string where) =>
        $"""
        select name from {Events} e, {Objects("0 to last")} part, jsonb_object_keys(part) name
        where {where} and name ~ $1 and name <> all ($2) and name !~ $4
        group by name order by count(*) desc, name limit $3
        """;

    /// <summary>The .NET type names of the objects within such events.</summary>
    public string SelectTypeNames(string where) =>
        $"""
        select distinct part ->> '$type' from {Events} e, {Objects("1 to last", """@."$type" like_regex "," """)} part
        where {where} order by 1
        """;

    /// <summary>The aliases of such events in which a serializer has numbered the objects, to refer to them.</summary>
    public string SelectTypesWithReferences(string where) =>
        $"""
        select distinct e.type from {Events} e, {Objects("0 to last", """@."$id" == "1" """)} part where {where} order by 1
        """;

    /// <summary>The objects in the body of event <c>e</c> that are at these levels and meet a condition.</summary>
    private static string Objects(string levels, string condition = """@.type() == "object" """) =>
        $"jsonb_path_query(e.data::jsonb, 'strict $.**{{{levels}}} ? ({condition})')";

    private string Text(string column) => _columns.Contains(column) ? $"e.{column}::text" : "null::text";

    /// <summary>The first column of what a command selects.</summary>
    private static async Task<List<string>> TextsAsync(NpgsqlCommand command)
    {
        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        var texts = new List<string>();
        while (await rows.ReadAsync().ConfigureAwait(false))
            texts.Add(rows.GetString(0));
        return texts;
    }

    private static async Task<List<string>> NamesAsync(NpgsqlConnection connection, string sql, string schema)
    {
        await using var command = new NpgsqlCommand(sql,
            connection) { Parameters = { new NpgsqlParameter<string> { TypedValue = schema } } };
        return await TextsAsync(command).ConfigureAwait(false);
    }

    private static DaybookException Bad(string message) => new(ErrorCode.InvalidArgument, message);
}
