using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;

namespace Daybook.Cli.Books;

/// <summary>An embedded book that no other process has open, for commands that read or write its events. It has no handlers.</summary>
internal sealed class BookFolder : IAsyncDisposable
{
    private BookFolder(Book book) => Book = book;

    public Book Book { get; }

    /// <summary>Opens the book of a folder.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="partitions">The number of partitions of a new book; null when the book must exist.</param>
    /// <exception cref="DaybookException">There is no book, or it is open elsewhere or damaged.</exception>
    public static async Task<BookFolder> OpenAsync(string folder, int? partitions)
    {
        var count = await PartitionsAsync(Path.Combine(folder, "coordination")).ConfigureAwait(false) ?? partitions
            ?? throw NoBookIn(folder);
        return new BookFolder(
            await new DaybookBuilder().UseEmbedded(folder).Configure(o => o.Partitions = count).OpenAsync().ConfigureAwait(false));
    }

    /// <exception cref="DaybookException">The folder lacks the ledgers of a book, its coordination records, or both.</exception>
    public static void ExpectBookIn(string folder)
    {
        if (!File.Exists(Path.Combine(folder, "ledgers", "FORMAT")) || !File.Exists(Path.Combine(folder, "coordination", "FORMAT")))
            throw NoBookIn(folder);
    }

    /// <summary>All stored events, those of the engine included, partition by partition.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync() => Book.Partitions.ToAsyncEnumerable()
        .SelectMany(each => Book.Streams.ReadAllAsync(filter: new EventFilter { Partition = each.Partition, IncludesEngineEvents = true }))
        .Select(stored => stored.Recorded);

    public ValueTask DisposeAsync() => Book.DisposeAsync();

    private static DaybookException NoBookIn(string folder) =>
        Directory.Exists(Path.Combine(folder, "ledgers")) || Directory.Exists(Path.Combine(folder, "coordination"))
            ? new(ErrorCode.Corrupted, $"Folder '{folder}' holds only a part of a book. 'daybook doctor' shows what is missing.")
            : new(ErrorCode.InvalidArgument,
                $"Folder '{folder}' holds no book; name the folder that was passed to UseEmbedded, or a node as http://HOST:PORT.");

    private static async Task<int?> PartitionsAsync(string records)
    {
        if (!File.Exists(Path.Combine(records, "FORMAT")))
            return null;
        await using var coordinator = await LocalCoordinator.OpenAsync(records).ConfigureAwait(false);
        return await StoredBook.ReadPartitionsAsync(coordinator, CancellationToken.None).ConfigureAwait(false);
    }
}
