using Daybook.Projections.Queries;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>
/// The declared indexes that exist under a view. A statement that is written for an index is right without it, but slower than one that
/// is not. Once all exist, that is remembered for a few seconds.
/// </summary>
internal sealed class ReadyIndexes(string view, IReadOnlyList<PostgresIndex> indexes)
{
    private static readonly TimeSpan s_remembered = TimeSpan.FromSeconds(5);

    private readonly QueryIndex[] _declared = [.. indexes.Select(index => index.Declared).OfType<QueryIndex>().Distinct()];
    private long _completeAt;

    /// <summary>Null if the server must be asked.</summary>
    internal IReadOnlyList<QueryIndex>? Known =>
        _declared.Length == 0
        || (Volatile.Read(ref _completeAt) is not 0 and var at && TimeProvider.System.GetElapsedTime(at) < s_remembered)
            ? _declared
            : null;

    /// <summary>Selects the names of the valid indexes.</summary>
    internal void Fill(NpgsqlCommand command)
    {
        command.CommandText = """
            select relname::text from pg_index join pg_class c on c.oid = indexrelid where indisvalid and indrelid in (
                select refobjid from pg_rewrite r join pg_depend on classid = 'pg_rewrite'::regclass and objid = r.oid
                where ev_class = to_regclass($1))
            """;
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = view });
    }

    internal IReadOnlyList<QueryIndex> Found(List<string> names)
    {
        var missing = indexes.Where(index => !names.Exists(name => name.StartsWith(index.Stem, StringComparison.Ordinal)));
        QueryIndex[] ready = [.. _declared.Except(missing.Select(index => index.Declared).OfType<QueryIndex>())];
        if (ready.Length == _declared.Length)
            Volatile.Write(ref _completeAt, TimeProvider.System.GetTimestamp());
        return ready;
    }
}
