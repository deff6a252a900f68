using System.Globalization;
using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>The statements on the events table, and on the table of its <see cref="TableMark"/>s.</summary>
internal static class SqliteEventsTable
{
    private const string Table = "projection_events";
    private const string MarksTable = "daybook_event_marks";
    private const string Values = "?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14";

    private static readonly (string Name, string Definition)[] s_indexes =
    [
        ("stream", "(stream, version)"), ("time", "(time)"), ("type", "(type, time)"), ("command", "(command_id)"),
        ("correlation", "(correlation_id) WHERE correlation_id IS NOT NULL"), ("tenant", "(tenant, time) WHERE tenant IS NOT NULL"),
        ("sequence", "(sequence)"),
    ];

    internal static bool Exists(SqliteSession session) =>
        session.Scalar($"SELECT count(*) FROM sqlite_schema WHERE name IN ('{Table}', '{MarksTable}')") == 2;

    internal static void CreateEmpty(SqliteSession session)
    {
        session.Execute($"DROP TABLE IF EXISTS {Table}");
        session.Execute($"DROP TABLE IF EXISTS {MarksTable}");
        session.Execute(
            $"""
            CREATE TABLE {Table} (
                partition INTEGER NOT NULL, position INTEGER NOT NULL, stream TEXT NOT NULL, version INTEGER NOT NULL, type TEXT NOT NULL,
                time TEXT NOT NULL, tenant TEXT, command_id TEXT NOT NULL, transaction_id TEXT NOT NULL, correlation_id TEXT,
                causation_id TEXT, tags TEXT, body TEXT, sequence TEXT, PRIMARY KEY (partition, position, stream, version)
            ) STRICT
            """);
        foreach (var (name, definition) in s_indexes)
            session.Execute($"CREATE INDEX daybook_events_by_{name} ON {Table} {definition}");
        session.Execute(
            $"CREATE TABLE {MarksTable} (partition INTEGER, kind TEXT, name TEXT, value TEXT, " +
            "PRIMARY KEY (partition, kind, name, value)) STRICT, WITHOUT ROWID");
    }

    /// <summary>Adds the column that a table of 0.4.0 lacks, unless it exists. It is null in all rows which that release writes.</summary>
    internal static void AddSequence(SqliteSession session)
    {
        if (session.Scalar($"SELECT count(*) FROM pragma_table_info('{Table}') WHERE name = 'sequence'") == 0)
            session.Execute($"ALTER TABLE {Table} ADD COLUMN sequence TEXT");
    }

    internal static void Insert(SqliteSession session, IEnumerable<EventRow> rows)
    {
        var insert = session[$"INSERT INTO {Table} ({EventRow.Columns}) VALUES ({Values})"];
        foreach (var row in rows)
            Bound(insert, row).Run();
    }

    /// <returns>How many rows were deleted or changed.</returns>
    internal static int Replace(SqliteSession session, TableRevision revision)
    {
        var (others, missing) = (new HashSet<long>(), new List<EventRow>());
        var range = session[$"SELECT rowid FROM {Table} WHERE partition = ?1 AND position >= ?2 AND position < ?3"]
            .Bind(1, revision.Partition.Value).Bind(2, revision.From.Value).Bind(3, revision.To.Value);
        while (range.Step())
            others.Add(range.Int64(0));
        var find = session[
            $"SELECT rowid FROM {Table} WHERE (partition, position, stream, version) = (?1, ?2, ?3, ?4) " +
            $"AND ({EventRow.Columns}) IS ({Values})"];
        foreach (var row in revision.Rows)
        {
            if (Bound(find, row).Step())
                others.Remove(find.Int64(0));
            else
                missing.Add(row);
            find.Reset();
        }
        foreach (var id in others)
            session[$"DELETE FROM {Table} WHERE rowid = ?1"].Bind(1, id).Run();
        Insert(session, missing);
        return others.Count;
    }

    internal static JournalOffset? First(SqliteSession session, PartitionId partition)
    {
        var read = session[$"SELECT position FROM {Table} WHERE partition = ?1 ORDER BY position LIMIT 1"].Bind(1, partition.Value);
        JournalOffset? first = read.Step() ? new JournalOffset(read.Int64(0)) : null;
        read.Reset();
        return first;
    }

    internal static List<TableMark> Marks(SqliteSession session, PartitionId partition)
    {
        var marks = new List<TableMark>();
        for (var read = session[$"SELECT kind, name, value FROM {MarksTable} WHERE partition = ?1"].Bind(1, partition.Value); read.Step();)
            marks.Add(new TableMark(read.Text(0), read.Text(1), read.Text(2)));
        return marks;
    }

    internal static void Mark(SqliteSession session, PartitionId partition, IEnumerable<TableMark> marks) =>
        RunEach(session[$"INSERT INTO {MarksTable} VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING"], partition, marks);

    /// <returns>How many of the marks existed.</returns>
    internal static int Unmark(SqliteSession session, PartitionId partition, IEnumerable<TableMark> marks) =>
        RunEach(session[$"DELETE FROM {MarksTable} WHERE (partition, kind, name, value) = (?1, ?2, ?3, ?4)"], partition, marks);

    private static int RunEach(SqliteStatement statement, PartitionId partition, IEnumerable<TableMark> marks) =>
        marks.Sum(mark => statement.Bind(1, partition.Value).Bind(2, mark.Kind).Bind(3, mark.Name).Bind(4, mark.Value).Run());

    /// <summary>The time has the form of SQLite's own date functions, so that it compares with their results.</summary>
    private static SqliteStatement Bound(SqliteStatement statement, EventRow row) => statement
        .Bind(1, row.Position.Partition.Value).Bind(2, row.Position.Offset.Value).Bind(3, row.Stream).Bind(4, row.Version)
        .Bind(5, row.Type).Bind(6, row.Time.ToString("yyyy-MM-dd HH:mm:ss.ffffff", CultureInfo.InvariantCulture))
        .BindOrNull(7, row.Tenant).Bind(8, row.CommandId.ToString()).Bind(9, row.TransactionId).BindOrNull(10, row.CorrelationId)
        .BindOrNull(11, row.CausationId).BindOrNull(12, row.Tags).BindOrNull(13, row.Body).BindOrNull(14, row.Sequence);
}
