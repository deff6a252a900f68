using System.Globalization;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Store;

namespace Daybook.Orleans.Silo;

/// <summary>Leads a silo's connections to bookies through other ports, where a test can break them.</summary>
internal sealed class BookieDetour(IBookieDirectory directory, Dictionary<int, int> ports) : IBookieDirectory
{
    public IReadOnlyList<BookieRegistration> Writable => directory.Writable;

    public IReadOnlyList<BookieRegistration> ReadOnly => directory.ReadOnly;

    /// <param name="options">Those of the client.</param>
    /// <param name="root">The book.</param>
    /// <param name="detours">Pairs of ports, as in <c>3181=4181,3182=4182</c>.</param>
    /// <param name="cancellationToken">Stops connecting.</param>
    public static async Task<BookKeeperLedgerStore> OpenAsync(
        BookKeeperOptions options, string root, string detours, CancellationToken cancellationToken)
    {
        var ports = detours.Split(',', '=').Select(port => int.Parse(port, CultureInfo.InvariantCulture)).Chunk(2)
            .ToDictionary(pair => pair[0], pair => pair[1]);
        var client = await BookKeeperClient.ConnectAsync(options, directory => new BookieDetour(directory, ports), cancellationToken);
        return new BookKeeperLedgerStore(client, new BookKeeperStoreOptions { Book = root });
    }

    public (string Host, int Port)? AddressOf(BookieId bookie) =>
        directory.AddressOf(bookie) is var (host, port) ? (host, ports[port]) : null;
}
