using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Daybook.BookKeeper.Replication;
using Daybook.Ledgers;

namespace Daybook.BookKeeper.Store;

/// <summary>Stores ledgers (append-only logs) in Apache BookKeeper, so that they survive the loss of a machine.</summary>
/// <remarks>
/// <para>It passes the same compliance suite as the embedded store.</para>
/// <para>An append is acknowledged when the ack quorum of bookies has it on disk. Errors follow <see cref="ILedgerStore"/>, and their
/// messages name the ledger, entry and bookie.</para>
/// </remarks>
public sealed partial class BookKeeperLedgerStore
    : ILedgerStore, IReplicatedLedgers, ICopyChecker, ISharedLedgerIds, INamedLedgers, IAsyncDisposable
{
    private const string Application = "application";
    private const string BookName = "book";

    private readonly BookKeeperClient _client;
    private readonly ReadOnlyMemory<byte> _name;
    private BookKeeperStoreOptions _options;

    internal BookKeeperLedgerStore(BookKeeperClient client, BookKeeperStoreOptions options)
    {
        (_client, _options) = (client, options);
        _name = Encoding.UTF8.GetBytes(options.Book);
    }

    /// <summary>Opens the store with a dedicated BookKeeper client.</summary>
    /// <param name="client">How to reach the cluster.</param>
    /// <param name="options">How ledgers are replicated.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="BookKeeperException">
    /// An option is invalid (<see cref="BookKeeperError.IncorrectParameter"/>), or no ZooKeeper session could be opened
    /// (<see cref="BookKeeperError.MetadataUnavailable"/>).
    /// </exception>
    public static async Task<BookKeeperLedgerStore> OpenAsync(
        BookKeeperOptions client, BookKeeperStoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new BookKeeperStoreOptions();
        options.Validate();
        return new BookKeeperLedgerStore(await BookKeeperClient.ConnectAsync(client, cancellationToken).ConfigureAwait(false), options);
    }

    /// <inheritdoc/>
    public int MaxEntryBytes => _client.MaxEntryBytes;

    /// <summary>Always false: appends to different ledgers can become durable in any order.</summary>
    public bool OrdersAcrossLedgers => false;

    /// <inheritdoc/>
    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        CreateAsync(null, metadata, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default)
    {
        if (!await _client.PassIdsAsync(ledger, cancellationToken).ConfigureAwait(false))
            throw LedgerErrors.IdTaken(ledger);
        try
        {
            return await CreateAsync(ledger, metadata, cancellationToken).ConfigureAwait(false);
        }
        catch (BookKeeperException e) when (e.Error == BookKeeperError.LedgerExists)
        {
            throw LedgerErrors.IdTaken(ledger, e); // another client of the cluster got the id meanwhile
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        await _client.OpenAsync(ledger, _options.Password, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        await _client.RecoverAsync(ledger, _options.Password, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        await _client.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);

    /// <summary>
    /// Lists this book's ledgers, in no particular order. It reads the metadata of every ledger in the cluster to find them.
    /// </summary>
    public async IAsyncEnumerable<LedgerId> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var ledger in _client.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await _client.DescribeAsync(ledger, cancellationToken).ConfigureAwait(false) is { } found
                && found.CustomMetadata.TryGetValue(BookName, out var book) && book.Span.SequenceEqual(_name.Span))
                yield return ledger;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<ReplicatedFragment>> LocateAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        if (await _client.DescribeAsync(ledger, cancellationToken).ConfigureAwait(false) is not { } found)
            return [];
        var running = _client.Bookies.Select(bookie => bookie.Id).ToHashSet();
        return [.. found.Fragments.Select(fragment => new ReplicatedFragment(
            fragment.First, [.. fragment.Bookies.Select(Text)],
            [.. fragment.Bookies.Where(bookie => !running.Contains(bookie)).Select(Text)]))];

        static string Text(BookieId bookie) => bookie.ToString();
    }

    string INamedLedgers.Name => _options.Book;

    async IAsyncEnumerable<NamedLedger> INamedLedgers.ListAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var ledger in _client.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await _client.DescribeAsync(ledger, cancellationToken).ConfigureAwait(false) is { CustomMetadata: var custom }
                && custom.TryGetValue(BookName, out var book))
                yield return new(ledger, Encoding.UTF8.GetString(book.Span), custom.GetValueOrDefault(BookKeeperReader.CreatorMetadata));
        }
    }

    ValueTask<CopyCheck> ICopyChecker.CheckCopiesAsync(LedgerId ledger, bool readsAll, CancellationToken cancellationToken) =>
        _client.Copies.CheckAsync(ledger, readsAll, cancellationToken);

    ValueTask<bool> ISharedLedgerIds.PassAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        _client.PassIdsAsync(ledger, cancellationToken);

    ValueTask<ILedgerWriter> ISharedLedgerIds.CreateBeyondAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        CreateAsync(ledger, metadata, cancellationToken);

    /// <summary>
    /// Disconnects from BookKeeper. Ledgers that are still being written are not closed, but further appends from this store fail.
    /// </summary>
    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private async ValueTask<ILedgerWriter> CreateAsync(LedgerId? ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
    {
        LedgerErrors.CheckMetadata(metadata);
        if (_isRecordUnreadable)
            throw LedgerReplication.Unreadable();
        string? shortage = null;
        for (var ensemble = _options.Ensemble; ; ensemble--)
        {
            try
            {
                var writer = await CreateAsync(ledger, ensemble, metadata, cancellationToken).ConfigureAwait(false);
                if (shortage is null)
                    _client.Conditions.CreatedInFull();
                else
                    _client.Conditions.CreatedSmaller(writer.Id, ensemble, _options.Ensemble, shortage);
                return writer;
            }
            catch (BookKeeperException e) when (e.Error == BookKeeperError.NotEnoughBookies && ensemble > SmallestEnsemble)
            {
                shortage = e.Message;
            }
        }
    }

    private async ValueTask<ILedgerWriter> CreateAsync(
        LedgerId? ledger, int ensemble, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        await _client.CreateAsync(
            new CreateLedgerOptions
            {
                Ledger = ledger,
                Ensemble = ensemble,
                WriteQuorum = Math.Min(_options.WriteQuorum, ensemble),
                AckQuorum = _options.AckQuorum,
                Digest = _options.Digest,
                Password = _options.Password,
                CustomMetadata = CustomOf(metadata, ensemble),
            },
            cancellationToken).ConfigureAwait(false);

    private Dictionary<string, ReadOnlyMemory<byte>> CustomOf(ReadOnlyMemory<byte> metadata, int ensemble)
    {
        var custom = new Dictionary<string, ReadOnlyMemory<byte>> { [Application] = "daybook"u8.ToArray(), [BookName] = _name };
        if (!metadata.IsEmpty)
            custom[BookKeeperReader.CreatorMetadata] = metadata.ToArray();
        if (ensemble < _options.WriteQuorum)
            custom[SmallLedger.WantedCopies] = Encoding.ASCII.GetBytes(_options.WriteQuorum.ToString(CultureInfo.InvariantCulture));
        return custom;
    }
}
