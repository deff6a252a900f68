using Daybook.Embedded.Coordination;

namespace Daybook.Cli.Books;

/// <summary>Looks into the folder of an embedded book without creating anything in it.</summary>
internal static class BookFolder
{
    /// <exception cref="DaybookException">The folder lacks the ledgers of a book, its coordination records, or both.</exception>
    public static void ExpectBookIn(string folder)
    {
        if (!File.Exists(Path.Combine(folder, "ledgers", "FORMAT")) || !File.Exists(Path.Combine(folder, "coordination", "FORMAT")))
            throw NoBookIn(folder);
    }

    /// <returns>Null if there is no book.</returns>
    public static async Task<BookLayout?> ReadLayoutAsync(string folder)
    {
        var records = Path.Combine(folder, "coordination");
        if (!File.Exists(Path.Combine(records, "FORMAT")))
            return null;
        await using var coordinator = await LocalCoordinator.OpenAsync(records).ConfigureAwait(false);
        return await BookLayout.ReadAsync(coordinator, CancellationToken.None).ConfigureAwait(false);
    }

    private static DaybookException NoBookIn(string folder) =>
        Directory.Exists(Path.Combine(folder, "ledgers")) || Directory.Exists(Path.Combine(folder, "coordination"))
            ? new(ErrorCode.Corrupted, $"Folder '{folder}' holds only a part of a book. 'daybook doctor' shows what is missing.")
            : new(ErrorCode.InvalidArgument,
                $"Folder '{folder}' holds no book. Specify the folder that was passed to UseEmbedded, or a node as http://HOST:PORT.");
}
