using Daybook.Coordination;
using Daybook.Postgres.Store;
using Npgsql;

namespace Daybook.Postgres.Coordination;

/// <summary>A lease as the server has it.</summary>
/// <param name="Name">What is leased.</param>
/// <param name="Epoch">The holder's fencing token.</param>
/// <param name="Holder">The holder's session.</param>
internal readonly record struct LeaseRow(string Name, Epoch Epoch, SessionBeat Holder);

/// <summary>A session at one of its renewals.</summary>
/// <param name="Id">The session.</param>
/// <param name="Beat">The number of the renewal.</param>
/// <param name="LeaseTime">How long the renewal lasts, by the options of the session's process.</param>
internal readonly record struct SessionBeat(Guid Id, long Beat, TimeSpan LeaseTime);

/// <summary>The statements on the tables <c>sessions</c> and <c>leases</c>, for one session. One caller at a time.</summary>
internal sealed class LeaseTable(StoreDatabase database)
{
    private readonly StoreConnection _connection = database.NewConnection();
    private readonly string _renew =
        $"select r.*, {ServerFacts.Guard(database.Schema, 9)} from {database.Schema}.renew($1, $2, $3, $4, $5, $6, $7, $8) r";

    private long _beat;
    private long _acknowledged;

    internal long AcknowledgedBeat => Volatile.Read(ref _acknowledged);

    internal RunningProcess Process { get; set; } = RunningProcess.Here;

    internal Guid Session { get; } = database.Options.Scheduler.NewId();

    /// <summary>Null if nobody holds the lease, or if it has expired by the server's clock.</summary>
    internal static async Task<RunningProcess?> HolderOfAsync(StoreDatabase database, string name, CancellationToken cancellationToken) =>
        (await database.ReadAsync(
            $"select holder from {database.Schema}.leases join {database.Schema}.sessions on id = session " +
            "where name = $1 and renewed_at + lease_time > now()",
            row => RunningProcess.Parse(row.GetString(0)), cancellationToken, name).ConfigureAwait(false)).SingleOrDefault();

    /// <summary>The processes whose sessions have not expired by the server's clock.</summary>
    internal static Task<List<RunningProcess>> ListProcessesAsync(StoreDatabase database, CancellationToken cancellationToken) =>
        database.ReadAsync($"select holder from {database.Schema}.sessions where renewed_at + lease_time > now()",
            row => RunningProcess.Parse(row.GetString(0)), cancellationToken);

    /// <summary>In one statement: renews the session, ends expired ones, releases what is not held, and acquires what is free.</summary>
    /// <returns>The held and wanted leases, whoever has them now.</returns>
    internal async Task<LeaseRow[]> RenewAsync(string[] held, string[] wanted, SessionBeat[] expired, CancellationToken cancellationToken)
    {
        if (expired.Length > 0)
            database.Pool.Watch.Request(); // a renewal that has arrived in part keeps its session locked
        var renewal = new Statement<LeaseRow[]>(_renew, Read, Session, ++_beat, Process.Label, database.Options.LeaseTime,
            held, wanted, Array.ConvertAll(expired, session => session.Id), Array.ConvertAll(expired, session => session.Beat));
        var rows = await _connection.RunAsync(renewal with { Writes = true, CallsGuard = true }, null, cancellationToken)
            .ConfigureAwait(false);
        Volatile.Write(ref _acknowledged, _beat);
        return rows[0];
    }

    private static LeaseRow[] Read(NpgsqlDataReader row)
    {
        if (row.IsDBNull(0))
            return [];
        var (names, epochs) = (row.GetFieldValue<string[]>(0), row.GetFieldValue<long[]>(1));
        var (sessions, beats, times) = (row.GetFieldValue<Guid[]>(2), row.GetFieldValue<long[]>(3), row.GetFieldValue<TimeSpan[]>(4));
        return [.. names.Select((name, i) => new LeaseRow(name, new Epoch(epochs[i]), new SessionBeat(sessions[i], beats[i], times[i])))];
    }
}
