using Daybook.Postgres.Store;
using Daybook.Postgres.Watching;

namespace Daybook.Postgres.Coordination;

/// <summary>
/// Takes revocable leases from sessions that have stopped renewing. A session renews several times within the wait, so its renewals are
/// the response. Its other leases stay until it expires.
/// </summary>
internal sealed class LeaseRevocation(StoreDatabase database)
{
    /// <summary>Begins the name of the extra lease by which a session says that one of its leases is revocable. Its id and the lease's name
    /// follow.</summary>
    private const string Mark = "~revocable/";

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(250);

    private readonly string _read = $"""
        select s.id, s.beat, s.lease_time, exists (select from {database.Schema}.leases where name = '{Mark}' || s.id || '/' || l.name)
        from {database.Schema}.leases l join {database.Schema}.sessions s on s.id = l.session where l.name = any ($1)
        """;

    /// <summary>The lock on the session orders this with a renewal, which then either changes the beat first or finds its leases gone.
    /// </summary>
    private readonly string _delete = $"""
        with silent as (
            select id from {database.Schema}.sessions where (id, beat) in (select * from unnest($2, $3)) for update skip locked)
        delete from {database.Schema}.leases l using silent s, unnest($1) n
        where l.session = s.id and l.name in (n, '{Mark}' || s.id || '/' || n)
        """;

    internal static string MarkOf(Guid session, string name) => $"{Mark}{session}/{name}";

    /// <param name="names">The leases.</param>
    /// <param name="waiting">Is called before each pause.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if a holder keeps one of the leases.</returns>
    internal async Task<bool> RunAsync(string[] names, Action waiting, CancellationToken cancellationToken)
    {
        var held = await ReadAsync(names, cancellationToken).ConfigureAwait(false);
        if (held.Exists(each => !each.IsRevocable))
            return false;
        var scheduler = database.Options.Scheduler;
        var time = database.Options.Time;
        var began = time.GetTimestamp();
        var holders = held.Select(each => each.Holder).Distinct().ToArray();
        var duration = holders.Select(holder => RevocationTime.For(holder.LeaseTime)).DefaultIfEmpty().Max();
        while (held.Count > 0)
        {
            waiting();
            await scheduler.DelayAsync(new[] { s_poll, Left() }.Min(), time, cancellationToken).ConfigureAwait(false);
            var isDue = Left() == TimeSpan.Zero;
            if (isDue)
                await DeleteAsync(names, holders, cancellationToken).ConfigureAwait(false);
            held = await ReadAsync(names, cancellationToken).ConfigureAwait(false);
            held.RemoveAll(each => !Array.Exists(holders, holder => holder.Id == each.Holder.Id));
            if (held.Exists(each => isDue || !holders.Contains(each.Holder)))
                return false;
        }
        return true;

        TimeSpan Left() => new[] { TimeSpan.Zero, duration - time.GetElapsedTime(began) }.Max();
    }

    private Task<List<(SessionBeat Holder, bool IsRevocable)>> ReadAsync(string[] names, CancellationToken cancellationToken) =>
        database.ReadAsync(
            _read, row => (new SessionBeat(row.GetGuid(0), row.GetInt64(1), row.GetFieldValue<TimeSpan>(2)), row.GetBoolean(3)),
            cancellationToken, [names]);

    private Task<List<int>> DeleteAsync(string[] names, SessionBeat[] holders, CancellationToken cancellationToken) =>
        database.WriteAsync(_delete, _ => 0, cancellationToken,
            names, Array.ConvertAll(holders, each => each.Id), Array.ConvertAll(holders, each => each.Beat));
}
