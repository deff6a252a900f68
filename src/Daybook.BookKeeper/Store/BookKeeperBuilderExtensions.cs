using Daybook.BookKeeper.Store;
using Daybook.ZooKeeper;

namespace Daybook.BookKeeper;

/// <summary>
/// Extension methods that store a book in Apache BookKeeper and ZooKeeper, so that its data survives the loss of a machine.
/// </summary>
public static class BookKeeperBuilderExtensions
{
    /// <summary>Stores the book's events in an Apache BookKeeper cluster.</summary>
    /// <remarks>The book's coordination records and leases are stored in the ZooKeeper that this cluster uses.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="zooKeeper"><c>host1:2181,host2:2181/chroot</c>.</param>
    /// <param name="ensemble">The number of bookies that a ledger's entries are striped across (E).</param>
    /// <param name="writeQuorum">The number of bookies that each entry is written to (Qw).</param>
    /// <param name="ackQuorum">The number of bookies that must store an entry before it is acknowledged (Qa).</param>
    /// <param name="root">The node of the book's records and leases in ZooKeeper, and the book's name in its ledgers' metadata;
    /// one for each book.</param>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/>: the quorums are invalid.</exception>
    public static TBuilder UseBookKeeper<TBuilder>(
        this TBuilder builder, string zooKeeper, int ensemble = 3, int writeQuorum = 3, int ackQuorum = 2, string root = "/daybook")
        where TBuilder : IStorageBuilder
    {
        var store = new BookKeeperStoreOptions { Ensemble = ensemble, WriteQuorum = writeQuorum, AckQuorum = ackQuorum, Book = root };
        return builder.UseBookKeeper(new BookKeeperOptions(new ZooKeeperOptions(zooKeeper)), store, root);
    }

    /// <summary>Stores the book's events in an Apache BookKeeper cluster, with three copies of each.</summary>
    /// <remarks>The book's coordination records and leases are stored in the ZooKeeper that this cluster uses.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="client">How to reach the cluster.</param>
    /// <param name="root">The node of the book's records and leases in ZooKeeper, and the book's name in its ledgers' metadata;
    /// one for each book.</param>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/>: an option is invalid.</exception>
    public static TBuilder UseBookKeeper<TBuilder>(this TBuilder builder, BookKeeperOptions client, string root = "/daybook")
        where TBuilder : IStorageBuilder => builder.UseBookKeeper(client, new BookKeeperStoreOptions { Book = root }, root);

    /// <summary>Stores the book's events in an Apache BookKeeper cluster.</summary>
    /// <remarks>The book's coordination records and leases are stored in the ZooKeeper that this cluster uses.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="client">How to reach the cluster.</param>
    /// <param name="store">How ledgers are replicated and named.</param>
    /// <param name="root">The node of the book's records and leases in ZooKeeper; one for each book.</param>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/>: an option is invalid.</exception>
    public static TBuilder UseBookKeeper<TBuilder>(
        this TBuilder builder, BookKeeperOptions client, BookKeeperStoreOptions store, string root = "/daybook")
        where TBuilder : IStorageBuilder
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(store);
        store.Validate();
        builder.ChooseLedgers(
            async token => await BookKeeperLedgerStore.OpenAsync(OfBook(client, builder), store, token).ConfigureAwait(false));
        return builder.UseZooKeeper(client.ZooKeeper, root);
    }

    /// <summary>The client runs on the threads of the book, and logs where it does.</summary>
    private static BookKeeperOptions OfBook(BookKeeperOptions client, IStorageBuilder builder)
    {
        var (scheduler, logging) = (builder.Scheduler, builder.Logging);
        return client with
        {
            Scheduler = scheduler,
            Logging = logging ?? client.Logging,
            ZooKeeper = client.ZooKeeper with { Scheduler = scheduler, Logging = logging ?? client.ZooKeeper.Logging },
        };
    }
}
