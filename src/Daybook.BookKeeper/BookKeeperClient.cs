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
/// A client for Apache BookKeeper, which stores replicated, append-only logs (ledgers) on storage servers (bookies). It is thread-safe, and
/// one instance is enough for a process.
/// </summary>
/// <remarks>
/// It uses the bookies' wire protocol and stores ledger metadata in ZooKeeper as the Java client does. Errors are thrown as
/// <see cref="BookKeeperException"/>, which names the ledger, entry and bookie. The client replaces lost ZooKeeper sessions and
/// connections. Operations that were in flight fail; an append fails with <see cref="InDoubtException"/>.
/// </remarks>
/// <example>
/// <code>
/// await using var client = await BookKeeperClient.ConnectAsync("zk1:2181");
/// await using var writer = await client.CreateAsync();
/// await writer.AppendAsync("hello"u8.ToArray());
/// await writer.CloseAsync();
/// </code>
/// </example>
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

    /// <summary>The maximum size of a ledger entry, in bytes, derived from <see cref="BookKeeperOptions.MaxFrameBytes"/>.</summary>
    public int MaxEntryBytes => Wire.Frames.MaxPayload(_services.Options.MaxFrameBytes);

    /// <summary>The bookies (BookKeeper storage servers) that are currently registered, in ordinal order of their names.</summary>
    public IReadOnlyList<BookieInfo> Bookies => _directory.List();

    internal ClientConditions Conditions => _services.Conditions;

    internal BookieSelection Selection => (BookieSelection)_services.Selection;

    internal CopyAuditor Copies { get; }

    /// <summary>The services for a new operation, which a closed client refuses.</summary>
    private ClientServices OpenServices =>
        _closing.IsCancellationRequested ? throw new BookKeeperException(BookKeeperError.Closed, "the client was closed") : _services;

    /// <summary>
    /// Opens a session with the cluster's ZooKeeper and reads the list of bookies. Connections to bookies are opened on demand.
    /// </summary>
    /// <exception cref="BookKeeperException">
    /// An option is invalid (<see cref="BookKeeperError.IncorrectParameter"/>), or ZooKeeper is unreachable or contains no BookKeeper
    /// cluster (<see cref="BookKeeperError.MetadataUnavailable"/>).
    /// </exception>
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

    /// <summary>Creates a ledger and returns its only writer.</summary>
    /// <param name="options">The ledger's settings, or null for the defaults: ensemble 3, write quorum 3, ack quorum 2.</param>
    /// <param name="cancellationToken">Stops waiting; a ledger that was created already is deleted.</param>
    /// <exception cref="BookKeeperException">
    /// The quorum sizes are invalid (<see cref="BookKeeperError.IncorrectParameter"/>), too few bookies are available
    /// (<see cref="BookKeeperError.NotEnoughBookies"/>), the id is taken (<see cref="BookKeeperError.LedgerExists"/>), or ZooKeeper is
    /// unreachable (<see cref="BookKeeperError.MetadataUnavailable"/>). The last may leave an orphaned ledger.
    /// </exception>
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

    /// <summary>
    /// Opens a ledger for reading, while its writer can keep appending. Use <see cref="BookKeeperReader.WaitAsync"/> to wait for new
    /// entries.
    /// </summary>
    /// <param name="ledger">The ledger's id.</param>
    /// <param name="password">The ledger's password, which is checked against its metadata. Null uses the password in the metadata.</param>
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
    /// Closes a ledger whose writer may have crashed, keeping every acknowledged entry, and opens it for reading. The old writer can no
    /// longer append.
    /// </summary>
    /// <remarks>
    /// Recovery fences the ledger on its bookies, and replicates the entries that may have been acknowledged. No further append of the old
    /// writer is acknowledged, and the last entry never changes. A ledger that is already closed is only opened.
    /// </remarks>
    /// <param name="ledger">The ledger's id.</param>
    /// <param name="password">As for <see cref="OpenAsync"/>.</param>
    /// <param name="cancellationToken">Stops waiting. The ledger may stay in recovery until another call completes it.</param>
    /// <exception cref="BookKeeperException">
    /// See <see cref="OpenAsync"/>. Also thrown if too few bookies respond: the ledger is not closed, and a retry may succeed.
    /// </exception>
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

    /// <summary>Deletes a ledger, if it exists.</summary>
    /// <remarks>Bookies reclaim its space later. A writer that still has it open fails.</remarks>
    public async Task DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        await OpenServices.Metadata.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);

    /// <summary>Lists all ledgers in the cluster, including those of other applications, in no particular order.</summary>
    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) =>
        OpenServices.Metadata.ListAsync(cancellationToken);

    /// <summary>Returns a ledger's metadata, or null if the ledger does not exist.</summary>
    /// <exception cref="BookKeeperException">
    /// <see cref="BookKeeperError.BadMetadata"/>: the metadata is invalid or has an unknown version.
    /// </exception>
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

    /// <summary>
    /// Restores the copies that a permanently lost bookie (storage server) held, by copying those entries to other bookies.
    /// </summary>
    /// <remarks>It works on one ledger at a time, and replaces the lost bookie in each ledger's metadata.</remarks>
    /// <param name="lost">The lost bookie. It must not rejoin the cluster with these ledgers.</param>
    /// <param name="options">How to treat open ledgers, or null for the defaults.</param>
    /// <param name="cancellationToken">Stops after the current fragment. Completed work is kept.</param>
    /// <returns>A report of what was copied and which ledgers failed.</returns>
    public async Task<ReplicationReport> ReplicateAsync(BookieId lost, ReplicationOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var replicator = new LedgerReplicator(OpenServices, options ?? new ReplicationOptions());
        return await replicator.ReplicateAsync(lost, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Restores missing copies of entries in all ledgers of the cluster, without interrupting writers or readers.</summary>
    /// <remarks>
    /// A running bookie gets the entries that it missed while it was down, or has lost with its data. A ledger that a book created on too
    /// few bookies gets additional bookies.
    /// </remarks>
    /// <param name="bookie">The only bookie to check; null for all. For one that is gone, use <see cref="ReplicateAsync"/>.</param>
    /// <param name="options">How to treat open ledgers, or null for the defaults.</param>
    /// <param name="cancellationToken">Stops the repair. Completed copies are kept.</param>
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

    /// <summary>
    /// Cancels pending waits and reads, and closes the connections and the ZooKeeper session. Open writers fail, and their ledgers stay
    /// open until they are recovered.
    /// </summary>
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
