using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>
/// Looks for fragments that lack copies. That reads the metadata of every ledger, so it is done when somebody asks,
/// and for a tenth of the time at most; most of that is waiting.
/// </summary>
internal sealed class ReplicaWatch(TimeProvider time)
{
    private const int MostRows = 50;
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(4);

    private readonly AsyncLock _turn = new(Scheduler.ThreadPool);
    private ReplicaReport _last = new(null, [], 0);
    private long _looked;
    private TimeSpan _keeps;

    /// <summary>The fragments of the whole book that lack copies.</summary>
    public static Query<ReplicaReport> Missing { get; } = Query.OfRunningBook(
        "api/ledgers", ReplicaJson.Default.ReplicaReport, (book, _, token) => book.Replicas.LookAsync(book.Stored, token));

    /// <summary>The fragments of a partition's ledgers; none where the store keeps one copy of each, or is out of reach.</summary>
    public static Query<IReadOnlyList<FragmentRow>> Fragments { get; } =
        Query.OfRunningBook("api/ledgers/{partition:int}", ReplicaJson.Default.IReadOnlyListFragmentRow, LocateAsync);

    private static async Task<IReadOnlyList<FragmentRow>> LocateAsync(
        RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (partition, rows) = (arguments.Required<int>("partition"), new List<FragmentRow>());
        if (book.Stored?.Replicas is not { } replicas
            || await book.ReadJournalAsync(new PartitionId(partition), cancellationToken).ConfigureAwait(false) is not { } journal)
            return rows;
        foreach (var link in await journal.ReadLedgersAsync(cancellationToken).ConfigureAwait(false))
        {
            var fragments = await replicas.LocateAsync(link.Stored, cancellationToken).ConfigureAwait(false);
            rows.AddRange(fragments.Select(fragment => FragmentRow.Of(partition, link.Id, fragment)));
        }
        return rows;
    }

    private async Task<ReplicaReport> LookAsync(StoredBook? storage, CancellationToken cancellationToken)
    {
        if (storage?.Replicas is null)
            return new ReplicaReport(null, [], 0);
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_looked != 0 && time.GetElapsedTime(_looked) < _keeps)
            return _last;
        var began = time.GetTimestamp();
        _last = await CheckAsync(storage, cancellationToken).ConfigureAwait(false);
        _looked = time.GetTimestamp();
        _keeps = s_fresh + (10 * time.GetElapsedTime(began, _looked));
        return _last;
    }

    private static async Task<ReplicaReport> CheckAsync(StoredBook storage, CancellationToken cancellationToken)
    {
        var ledgers = await LedgerReport.ReadAllAsync(storage, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);
        var missing = ledgers.SelectMany(ledger => ledger.Fragments
            .Where(each => each.Gone.Count > 0 || ledger.Missing.Contains(each.First))
            .Select(each => FragmentRow.Of(ledger.Link.Partition, ledger.Link.Id, each) with { Lacking = [.. ledger.Lacking(each)] }))
            .ToList();
        return new ReplicaReport(ledgers.Count, [.. missing.OrderBy(row => row.Partition).ThenBy(row => row.Ledger).Take(MostRows)],
            missing.Count);
    }
}
