using Daybook.BookKeeper.Clients;
using Daybook.BookKeeper.Connections;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Placement;
using Daybook.BookKeeper.Reading;
using Daybook.BookKeeper.Recovering;
using Daybook.BookKeeper.Replication;
using Daybook.BookKeeper.Writing;
using Daybook.ZooKeeper;

namespace Daybook.BookKeeper;

/// <summary>
/// A client of Apache BookKeeper: speaks its protocol to bookies and keeps ledgers' metadata in ZooKeeper as Java clients do. Safe for many
/// threads; one is enough for a process.
/// </summary>
/// <remarks>
/// Errors are <see cref="BookKeeperException"/>s that name ledger, entry and bookie. Lost ZooKeeper sessions are replaced and lost
/// connections made anew; what was under way then fails, or is in doubt if it was an append (<see cref="InDoubtException"/>).
/// </remarks>
public sealed class BookKeeperClient : IAsyncDisposable
{
    private readonly ClientServices _services;
    private readonly BookieDirectory _directory;
    private readonly Stack<IAsyncDisposable> _owned;
    private readonly OpenWriters _writers = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly ReadServices _reading;

    private BookKeeperClient(ClientServices services, BookieDirectory directory, Stack<IAsyncDisposable> owned)
    {
        (_services, _directory, _owned) = (services, directory, owned);
        _reading = new ReadServices(services, _writers.LastAddConfirmedOf, _closing.Token);
        Copies = new CopyAuditor(services);
    }

    /// <summary>The largest entry that can be appended, in bytes; follows from <see cref="BookKeeperOptions.MaxFrameBytes"/>.</summary>
    public int MaxEntryBytes => Wire.Frames.MaxPayload(_services.Options.MaxFrameBytes);

    /// <summary>The bookies that are registered now, in ordinal order of their names.</summary>
    public IReadOnlyList<BookieInfo> Bookies => _directory.List();

    internal ClientConditions Conditions => _services.Conditions;

    internal CopyAuditor Copies { get; }

    /// <summary>The services for a new operation, which a closed client refuses.</summary>
    private ClientServices OpenServices =>
        _closing.IsCancellationRequested ? throw new BookKeeperException(BookKeeperError.Closed, "the client was closed") : _services;

    /// <summary>Connects to a cluster: a session with its ZooKeeper, the list of its bookies.
    /// Connections to bookies are made when they are needed.</summary>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/> for an option that makes no sense;
    /// <see cref="BookKeeperError.MetadataUnavailable"/> when ZooKeeper gives no session or holds no cluster.</exception>
    public static Task<BookKeeperClient> ConnectAsync(BookKeeperOptions options, CancellationToken cancellationToken = default) =>
        ConnectAsync(options, route: null, cancellationToken);

    /// <summary>Connects to a cluster with default options.</summary>
    /// <param name="zooKeeper"><c>host1:2181,host2:2181/chroot</c>; the ledgers' root is <c>/ledgers</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static Task<BookKeeperClient> ConnectAsync(string zooKeeper, CancellationToken cancellationToken = default) =>
        ConnectAsync(new BookKeeperOptions(new ZooKeeperOptions(zooKeeper)), cancellationToken);

    /// <summary>Connects to a cluster.</summary>
    /// <param name="options">How.</param>
    /// <param name="route">Maps a registered address to the one to connect to; null uses the registered one.
    /// For a faulty network between.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal static async Task<BookKeeperClient> ConnectAsync(
        BookKeeperOptions options, Func<IBookieDirectory, IBookieDirectory>? route, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var sessions = new SessionKeeper(options.ZooKeeper);
        var owned = new Stack<IAsyncDisposable>([sessions]);
        try
        {
            var metadata = await ZooKeeperMetadataStore.OpenAsync(sessions, options, cancellationToken).ConfigureAwait(false);
            var directory = await BookieDirectory.OpenAsync(sessions, options, metadata.Cluster.Paths, cancellationToken)
                .ConfigureAwait(false);
            owned.Push(directory);
            var bookies = new BookieConnections(route?.Invoke(directory) ?? directory, options);
            owned.Push(bookies);
            var services = new ClientServices(options, bookies, metadata, new BookieSelection(directory, options));
            return new BookKeeperClient(services, directory, owned);
        }
        catch
        {
            await DisposeAsync(owned).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a ledger and becomes its one writer.</summary>
    /// <param name="options">How it is kept; null for the defaults (3 bookies, 3 copies, acknowledged with 2).</param>
    /// <param name="cancellationToken">Stops waiting; a ledger that was created already is deleted.</param>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/> for sizes that make no sense,
    /// <see cref="BookKeeperError.NotEnoughBookies"/>, <see cref="BookKeeperError.LedgerExists"/> for an id that is taken,
    /// <see cref="BookKeeperError.MetadataUnavailable"/>: a ledger may have been created that nobody knows of.</exception>
    public async Task<BookKeeperWriter> CreateAsync(CreateLedgerOptions? options = null, CancellationToken cancellationToken = default)
    {
        var writer = await NewLedger.CreateAsync(OpenServices, options ?? new CreateLedgerOptions(),
            cancellationToken).ConfigureAwait(false);
        _writers.Add(writer);
        return writer;
    }

    /// <summary>Uses up the ids to a given one.</summary>
    /// <returns>Whether a ledger may be created under that id; false if one may have had it before.</returns>
    internal ValueTask<bool> PassIdsAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        OpenServices.Metadata.PassAsync(ledger, cancellationToken);

    /// <summary>Opens a ledger to read it, without disturbing its writer. An open one can be followed with
    /// <see cref="BookKeeperReader.WaitAsync"/>.</summary>
    /// <param name="ledger">Which.</param>
    /// <param name="password">What it was created with; compared with its metadata. Null takes theirs.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.NoSuchLedgerMetadata"/>,
    /// <see cref="BookKeeperError.Unauthorized"/>; for an open ledger <see cref="BookKeeperError.NotEnoughBookies"/> when too few of its
    /// bookies return its LAC.</exception>
    public async Task<BookKeeperReader> OpenAsync(LedgerId ledger, ReadOnlyMemory<byte>? password = null,
        CancellationToken cancellationToken = default)
    {
        var metadata = await OpenServices.Metadata.ReadAndWatchAsync(ledger, cancellationToken).ConfigureAwait(false);
        var credentials = LedgerCredentialsCheck.Resolve(metadata.Now.Value, password, digest: null);
        return await BookKeeperReader.OpenAsync(_reading, metadata, credentials, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Takes a ledger from its writer: fences it on its bookies, completes what may have been acknowledged, closes it. Afterwards the old
    /// writer gets no append acknowledged (invariant F1), and the last entry never changes (L1, L10).
    /// One that is closed already is only opened.
    /// </summary>
    /// <param name="ledger">Which.</param>
    /// <param name="password">As for <see cref="OpenAsync"/>.</param>
    /// <param name="cancellationToken">Stops waiting; the ledger may then be left in recovery, which another attempt ends.</param>
    /// <exception cref="BookKeeperException">As for <see cref="OpenAsync"/>; or too few bookies answered: the ledger is not closed then,
    /// and another try may succeed (L6).</exception>
    public async Task<BookKeeperReader> RecoverAsync(LedgerId ledger, ReadOnlyMemory<byte>? password = null,
        CancellationToken cancellationToken = default)
    {
        var found = await OpenServices.Metadata.ReadAndWatchAsync(ledger, cancellationToken).ConfigureAwait(false);
        var credentials = LedgerCredentialsCheck.Resolve(found.Now.Value, password, digest: null);
        if (found.Now.Value.State == LedgerState.Closed)
            return await BookKeeperReader.OpenAsync(_reading, found, credentials, cancellationToken).ConfigureAwait(false);
        await LedgerRecovery.RecoverAsync(_services, ledger, credentials, cancellationToken).ConfigureAwait(false);
        return await OpenAsync(ledger, password, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes a ledger; bookies give its space back some time after. One that does not exist is a no-op.
    /// A writer that still has it fails (L22).</summary>
    public async Task DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        await OpenServices.Metadata.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);

    /// <summary>The ledgers of the cluster, in no particular order; those of other programs too.</summary>
    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) =>
        OpenServices.Metadata.ListAsync(cancellationToken);

    /// <summary>The metadata of a ledger; null when there is no such ledger.</summary>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.BadMetadata"/>:
    /// they are of an unknown version or make no sense.</exception>
    public async Task<LedgerDescription?> DescribeAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        try
        {
            return LedgerDescription.Of((await OpenServices.Metadata.ReadAsync(ledger, cancellationToken).ConfigureAwait(false)).Value);
        }
        catch (BookKeeperException e) when (e.Error == BookKeeperError.NoSuchLedgerMetadata)
        {
            return null;
        }
    }

    /// <summary>Copies to other bookies what a bookie held that is gone for good, ledger by ledger,
    /// and replaces it in their metadata.</summary>
    /// <param name="lost">The bookie. It must not come back with these ledgers.</param>
    /// <param name="options">How; null for the defaults.</param>
    /// <param name="cancellationToken">Stops after the fragment that is being copied; what was done stays.</param>
    /// <returns>What was done, and for which ledgers it could not be.</returns>
    public async Task<ReplicationReport> ReplicateAsync(BookieId lost, ReplicationOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var replicator = new LedgerReplicator(OpenServices, options ?? new ReplicationOptions());
        return await replicator.ReplicateAsync(lost, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Restores missing copies in all ledgers of the cluster. A running bookie gets the entries that it missed while it was down, or has
    /// lost with its data. A ledger that a book created on too few bookies gets further ones. Writers and readers are not disturbed.
    /// </summary>
    /// <param name="bookie">The only bookie to check; null for all. For one that is gone, use <see cref="ReplicateAsync"/>.</param>
    /// <param name="options">How; null for the defaults.</param>
    /// <param name="cancellationToken">Stops it; what was copied stays.</param>
    /// <returns>What was copied, and what is still missing.</returns>
    public async Task<RepairReport> RepairAsync(BookieId? bookie = null, ReplicationOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var repair = new LedgerRepair(OpenServices, Copies, bookie, options ?? new ReplicationOptions());
        return await repair.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether a bookie is registered and answers. One that was killed stays registered until its session expires.</summary>
    internal async Task<bool> IsRunningAsync(BookieId bookie) => Bookies.Any(each => each.Id == bookie)
        && (await _services.Bookies.InfoAsync(bookie).ConfigureAwait(false)).Status >= 0;

    /// <inheritdoc cref="ZooKeeperMetadataStore.HasCookieAsync"/>
    internal Task<bool> HasCookieAsync(BookieId bookie, CancellationToken cancellationToken) =>
        ((ZooKeeperMetadataStore)OpenServices.Metadata).HasCookieAsync(bookie, cancellationToken);

    /// <summary>Ends waiting and reading, lets go of connections and session. Writers that are open fail; their ledgers stay open,
    /// to be recovered.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await _services.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await DisposeAsync(_owned).ConfigureAwait(false);
    }

    private static async ValueTask DisposeAsync(Stack<IAsyncDisposable> owned)
    {
        while (owned.TryPop(out var part))
            await part.DisposeAsync().ConfigureAwait(false);
    }
}
