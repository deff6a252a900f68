using System.Globalization;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Store;
using Daybook.Cli.Books;
using Daybook.Core.Operations;
using Daybook.ZooKeeper;

namespace Daybook.Cli.Diagnosis;

/// <summary>Checks what a book on a cluster needs, by doing it: a lease, a record, a ledger, all of its own and deleted afterwards.
/// Books that run are not disturbed.</summary>
internal static class ClusterDoctor
{
    /// <summary>Times of events come from the clocks of the owners. More than this confuses people who read them.</summary>
    private static readonly TimeSpan s_tolerated = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(Checkup checkup, BookAddress.OnCluster cluster, CancellationToken cancellationToken)
    {
        if (!await checkup.RunAsync("ZooKeeper", () => ClockAsync(cluster.Client.ZooKeeper, cancellationToken)).ConfigureAwait(false))
            return;
        await checkup.RunAsync("bookies", () => BookiesAsync(cluster, cancellationToken)).ConfigureAwait(false);
        var opens = await checkup.RehearseAsync(cluster, cancellationToken).ConfigureAwait(false);
        await checkup.RunAsync("copies", () => CopiesAsync(cluster, cancellationToken)).ConfigureAwait(false);
        if (!opens)
            return;
        await LeakDoctor.RunAsync(checkup, cluster, cancellationToken).ConfigureAwait(false);
        await DerivedDoctor.RunAsync(checkup, cluster, cancellationToken).ConfigureAwait(false);
        await LevelDoctor.RunAsync(checkup, cluster, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<string> CopiesAsync(BookAddress.OnCluster cluster, CancellationToken cancellationToken)
    {
        await using var stores = await cluster.Choose().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        return await BookDoctor.CheckCopiesAsync(stores, cluster.Root, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<string> ClockAsync(ZooKeeperOptions servers, CancellationToken cancellationToken)
    {
        await using var client = await ZooKeeperClient.ConnectAsync(servers, cancellationToken).ConfigureAwait(false);
        var before = TimeProvider.System.GetUtcNow();
        var created = await client.CreateAsync("/daybook-doctor-", default, CreateMode.EphemeralSequential,
            cancellationToken: cancellationToken).ConfigureAwait(false);
        var after = TimeProvider.System.GetUtcNow();
        var ahead = created.Stat.Created < before ? before - created.Stat.Created
            : created.Stat.Created > after ? after - created.Stat.Created : TimeSpan.Zero;
        return ahead.Duration() <= s_tolerated
            ? "responds, and its clock matches this machine's"
            : throw new DaybookException(ErrorCode.InvalidArgument, string.Create(CultureInfo.InvariantCulture,
                $"the clock of this machine is {ahead.Duration().TotalSeconds:N0} s {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} " +
                $"the server's. Synchronize both with NTP."));
    }

    private static async Task<string> BookiesAsync(BookAddress.OnCluster cluster, CancellationToken cancellationToken)
    {
        await using var client = await BookKeeperClient.ConnectAsync(cluster.Client, cancellationToken).ConfigureAwait(false);
        var (writable, all) = (client.Bookies.Count(bookie => !bookie.IsReadOnly), client.Bookies.Count);
        var recorded = await cluster.ReadReplicationAsync(cancellationToken).ConfigureAwait(false) is { } record
            ? LedgerReplication.TryParse(record.Value.Span) ?? throw LedgerReplication.Unreadable()
            : LedgerReplication.Default;
        return writable >= recorded.Ensemble
            ? $"{writable} take writes"
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"{writable} of {all} take writes; a book needs {recorded.Ensemble} unless UseBookKeeper is given a smaller ensemble. "
                + "Start more, or free disk space where they are read-only.");
    }
}
