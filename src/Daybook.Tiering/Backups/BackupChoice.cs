using Daybook.Core.Log;

namespace Daybook.Tiering.Backups;

/// <summary>Finds the backup that somebody wants to restore.</summary>
internal static class BackupChoice
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/> when there is none, <see cref="ErrorCode.InvalidArgument"/>
    /// when none goes so far or it cannot be known which is meant, <see cref="ErrorCode.OtherBook"/> for a position of a book that has
    /// none.</exception>
    public static async ValueTask<(string Name, BookImage Manifest)> FindAsync(BackupObjects objects, RestoreOptions options,
        CancellationToken cancellationToken)
    {
        var place = objects.Under.Place;
        if (options is { Position: not null, Time: not null })
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify either a position or a time to restore to, not both.");
        if (options.Backup is { } name)
            return (name, Expect(name, await objects.ReadAsync(name, cancellationToken).ConfigureAwait(false), options, place));
        var backups = await objects.ReadAllAsync(cancellationToken).ConfigureAwait(false);
        if (backups.Count == 0)
            throw new DaybookException(ErrorCode.NoSuchObject,
                $"There is no complete backup in {place}. Specify the location that the backup was written to.");
        if (options.Position is { } position && !backups.Any(backup => backup.Manifest.Book == position.Book))
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position belongs to book {position.Book}, of which there is no backup in {place}.");
        var books = backups.Where(backup => options.Position is null || backup.Manifest.Book == options.Position.Book)
            .GroupBy(backup => backup.Manifest.Book).ToList();
        if (books.Count > 1)
        {
            var newest = string.Join(", ", books.Select(book => $"{book.Last().Name} of book {book.Key}"));
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"There are backups of {books.Count} books in {place}. Specify one; the newest are {newest}.");
        }
        var reaching = books[0].Where(backup => Reaches(backup.Manifest, options)).ToList();
        if (reaching.Count == 0)
            throw Beyond(books[0].Last().Name, books[0].Last().Manifest, place);
        return options.Position is not null ? reaching[0] : options.Time is null ? reaching[^1] : FirstAfter([.. books[0]], options);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book's newest backup has a removal that this one
    /// lacks.</exception>
    public static async ValueTask RequireRemovalsAsync(
        BackupObjects objects, string name, BookImage backup, CancellationToken cancellationToken)
    {
        if (await objects.FindNewestAsync(backup.Book, cancellationToken).ConfigureAwait(false) is { } newest
            && newest.Removals().Except(backup.Removals()).Any())
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Data was forgotten, redacted or deleted after backup {name} in {objects.Under.Place}, and restoring it would bring " +
                "that data back. Nothing was restored. Name the newest backup, which can also be restored to an earlier time or " +
                "position. Or set UndoRemovals, or pass --undo-removals to the tool, and then repeat the removals.");
    }

    /// <summary>A backup that is dated after a later one may not reach the time, and the later one has all of it.</summary>
    private static (string Name, BookImage Manifest) FirstAfter(List<(string Name, BookImage Manifest)> backups, RestoreOptions options) =>
        backups.Where((backup, i) => Reaches(backup.Manifest, options)
            && backups.Skip(i).All(later => later.Manifest.Taken >= backup.Manifest.Taken)).FirstOrDefault(backups[^1]);

    private static BookImage Expect(string name, BookImage backup, RestoreOptions options, string place)
    {
        if (options.Position is { } position && position.Book != backup.Book)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position belongs to book {position.Book}; backup {name} in {place} belongs to book {backup.Book}.");
        return Reaches(backup, options) ? backup : throw Beyond(name, backup, place);
    }

    private static bool Reaches(BookImage backup, RestoreOptions options) =>
        (options.Time is null || options.Time <= backup.Taken)
        && (options.Position is null
            || backup.Ends.Zip(options.Position.Places.ToArray()).All(partition => partition.Second.Next.Value <= partition.First));

    private static DaybookException Beyond(string name, BookImage backup, string place) => new(ErrorCode.InvalidArgument,
        $"Backup {name} in {place} does not reach that point. It ends at {backup.Taken.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}, at " +
        $"position {backup.Position}. Choose an earlier point, or none to restore the whole backup.");
}
