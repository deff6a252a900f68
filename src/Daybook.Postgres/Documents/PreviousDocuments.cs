using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>
/// Knows whether a version's view shows the documents of another version, see <see cref="ProjectionAttribute.ServePreviousVersion"/>.
/// Another type wrote their JSON, so comparing it in SQL does not give the result of C#.
/// </summary>
internal sealed class PreviousDocuments<TDocument>(
    PostgresDatabase database, DocumentTarget<TDocument> target, PostgresReadModel<TDocument> model)
    where TDocument : class
{
    private const string Shows = """
        select exists (select from pg_rewrite w join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = w.oid
            where w.ev_class = to_regclass($1) and d.refobjid = to_regclass($2))
        where to_regclass($1) is not null
        """;

    private long _ownIn = -1;

    /// <summary>A view that shows its own documents keeps doing so until it is created again, so only that is remembered.</summary>
    internal async ValueTask<bool> MayBeShownAsync(CancellationToken cancellationToken)
    {
        var layout = database.Losses.Layout;
        if ((target.Build.Projection.Version == 1 && !target.ServesPrevious) || Volatile.Read(ref _ownIn) == layout
            || target.FormerVersion is not null) // the same type has written the former version
            return false;
        if (await model.ReadAsync(Fill, row => row.GetBoolean(0), cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false)
            is not [false])
            return true;
        Volatile.Write(ref _ownIn, layout);
        return false;
    }

    private void Fill(NpgsqlCommand command)
    {
        command.CommandText = Shows;
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = target.View });
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = BuildKey.Qualified(database.Schema, target.Build.ShownView) });
    }
}
