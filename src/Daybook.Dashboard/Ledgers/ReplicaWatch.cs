using System.Globalization;
using Daybook.Core.Log;
using Daybook.Dashboard.Books;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Dashboard.Ledgers;

/// <summary>
/// Looks for fragments that lack copies. That reads the metadata of every ledger, so it is done when somebody asks,
/// and for a tenth of the time at most; most of that is waiting.
/// </summary>
internal sealed class ReplicaWatch(ShownBook book)
{
    private const int MostRows = 50;
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(4);

    private readonly AsyncLock _turn = new(Scheduler.ThreadPool);
    private ReplicaReport _last = new(null, [], 0);
    private long _looked;
    private TimeSpan _keeps;

    public async Task<ReplicaReport> LookAsync(CancellationToken cancellationToken)
    {
        if (book.Storage is not { Replicas: { } replicas } storage)
            return new ReplicaReport(null, [], 0);
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_looked != 0 && book.Time.GetElapsedTime(_looked) < _keeps)
            return _last;
        var began = book.Time.GetTimestamp();
        _last = await LookAsync(storage, replicas, cancellationToken).ConfigureAwait(false);
        _looked = book.Time.GetTimestamp();
        _keeps = s_fresh + (10 * book.Time.GetElapsedTime(began, _looked));
        return _last;
    }

    private static async Task<ReplicaReport> LookAsync(StoredBook storage, IReplicatedLedgers replicas,
        CancellationToken cancellationToken)
    {
        var (ledgers, missing) = (0, new List<FragmentRow>());
        foreach (var (key, manifest) in await LedgerAudit.ReadManifestsAsync(storage.Coordinator, cancellationToken).ConfigureAwait(false))
        {
            var partition = int.Parse(key.AsSpan(JournalIdentity.Prefix.Length + 1), CultureInfo.InvariantCulture);
            foreach (var link in manifest.Ledgers)
            {
                var fragments = await replicas.LocateAsync(link.Stored, cancellationToken).ConfigureAwait(false);
                var copies = replicas is ICopyChecker checker
                    ? await checker.CheckCopiesAsync(link.Stored, readsAll: false, cancellationToken).ConfigureAwait(false)
                    : CopyCheck.Complete;
                var lacking = copies.Missing.ToLookup(each => each.First, each => each.Bookie);
                missing.AddRange(fragments.Where(fragment => fragment.Gone.Count > 0 || lacking.Contains(fragment.First)).Select(fragment =>
                    FragmentRow.Of(partition, link.Id, fragment) with { Lacking = [.. lacking[fragment.First].OfType<string>()] }));
                ledgers++;
            }
        }
        return new ReplicaReport(ledgers, [.. missing.OrderBy(row => row.Partition).ThenBy(row => row.Ledger).Take(MostRows)],
            missing.Count);
    }
}
