using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Embedded;
using Daybook.Embedded.Sqlite;
using Daybook.Reactions;

namespace Daybook.Cli.Backups;

/// <summary>Finds the checkpoints of reactions for a copy of a book. Releases before 0.2.0 kept them only with the read models.</summary>
internal static class SinkProgress
{
    /// <summary>Reads them from the book's folder, or warns if the book has no other progress and they are not there.</summary>
    /// <exception cref="DaybookException">The file of the read models cannot be read.</exception>
    public static async Task<IReadOnlyList<ReactionProgress>> ReadAsync(
        ParseResult words, AttachedBook book, BookAddress.Stored address, CancellationToken cancellationToken)
    {
        if (book.SnapshotTime is not null)
        {
            await WarnAsync(words, book, "they are in use.", cancellationToken).ConfigureAwait(false);
            return [];
        }
        if (address is BookAddress.InFolder { Folder: var folder }
            && Path.GetFullPath(Path.Combine(folder, ReadOnlyFolder.ReadModelsFile)) is var file && File.Exists(file))
            return SqliteProgressFile.Read(file, await book.Stored.ReadIdAsync(cancellationToken).ConfigureAwait(false));
        await WarnAsync(words, book, $"there is no '{ReadOnlyFolder.ReadModelsFile}'.", cancellationToken).ConfigureAwait(false);
        return [];
    }

    /// <summary>The same for a backup, which damaged read models must not prevent.</summary>
    public static async Task<IReadOnlyList<ReactionProgress>> TryReadAsync(
        ParseResult words, AttachedBook book, BookAddress.Stored address, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(words, book, address, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            await WarnAsync(words, book, $"they cannot be read: {e.Message}", cancellationToken).ConfigureAwait(false);
            return [];
        }
    }

    /// <summary>Warns if a backup would lack timers that only the read models have.</summary>
    public static async Task WarnOfTimersAsync(ParseResult words, AttachedBook book, CancellationToken cancellationToken)
    {
        if (await book.Stored.MayLackTimersAsync(cancellationToken).ConfigureAwait(false))
            await words.InvocationConfiguration.Error.WriteLineAsync(
                "Warning: an earlier release truncated this book. If the application has timers, the older ones are only in the read " +
                "models and not in this backup. Keep a copy of the read models, and back up again after the upgraded application has " +
                "opened the book.").ConfigureAwait(false);
    }

    private static async Task WarnAsync(ParseResult words, AttachedBook book, string why, CancellationToken cancellationToken)
    {
        if (await book.Stored.PredatesProgressAsync(cancellationToken).ConfigureAwait(false))
            await words.InvocationConfiguration.Error.WriteLineAsync(
                "Warning: an earlier release wrote this book and kept the progress of reactions and outlets with the read models, but " +
                $"{why} If the application has any, they may start as new ones in a restored or re-partitioned book. To carry their " +
                "progress, open the book once with the upgraded application first, or give 'repartition' the option --postgres.")
                .ConfigureAwait(false);
    }
}
