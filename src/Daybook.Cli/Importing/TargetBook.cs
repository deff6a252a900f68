using Daybook.Cli.Books;

namespace Daybook.Cli.Importing;

/// <summary>The book that an import writes to. The tool owns it meanwhile, and has no handlers.</summary>
internal sealed class TargetBook : IAsyncDisposable
{
    private TargetBook(Book book) => Book = book;

    public Book Book { get; }

    /// <summary>Opens the book, or creates it.</summary>
    /// <param name="address">Where it is.</param>
    /// <param name="layout">The layout of a new book.</param>
    /// <exception cref="DaybookException">It is open elsewhere, or damaged.</exception>
    public static async Task<TargetBook> OpenAsync(BookAddress.Stored address, BookLayout layout)
    {
        var existing = await ReadLayoutAsync(address).ConfigureAwait(false);
        return new(await (existing ?? layout).ApplyTo(address.Choose()).OpenAsync().ConfigureAwait(false));
    }

    /// <returns>Null if there is no book yet.</returns>
    /// <exception cref="DaybookException">It is open elsewhere, or damaged.</exception>
    public static Task<BookLayout?> ReadLayoutAsync(BookAddress.Stored address) =>
        address is BookAddress.InFolder { Folder: var folder } ? BookFolder.ReadLayoutAsync(folder) : LayoutOfUnusedAsync(address);

    /// <summary>All stored events, those of the engine included, in the book's order.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync() => Book.Streams
        .ReadTransactionsAsync(filter: new EventFilter { IncludesEngineEvents = true })
        .SelectMany(command => command.Events).Select(stored => stored.Recorded);

    public ValueTask DisposeAsync() => Book.DisposeAsync();

    /// <summary>Opening a book that is in use would wait for its lease, and take it from the application at the next restart.</summary>
    private static async Task<BookLayout?> LayoutOfUnusedAsync(BookAddress.Stored address)
    {
        await using var stores = await address.Choose().Setup.OpenStoresAsync(CancellationToken.None).ConfigureAwait(false);
        if (await stores.HolderOfAsync(new PartitionId(0), CancellationToken.None).ConfigureAwait(false) is { } owner)
            throw new DaybookException(ErrorCode.AlreadyInUse,
                $"The book is in use by {owner}. Stop the application first. If that process was killed, retry in a few seconds.");
        return await BookLayout.ReadAsync(stores.Coordinator, CancellationToken.None).ConfigureAwait(false);
    }
}
