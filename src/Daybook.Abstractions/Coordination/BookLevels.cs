namespace Daybook.Coordination;

/// <summary>
/// The levels that this release can write. A book's level is the oldest release that can run on it: no process stores a format or sends a
/// message that this release could not read.
/// </summary>
internal static class BookLevels
{
    /// <summary>The level of a book that has recorded none, and of a process that has registered none.</summary>
    public static Version V02 { get; } = new(0, 2, 0);

    /// <summary>Adds journal format 10, the level records, and the patches of documents in PostgreSQL.</summary>
    public static Version V03 { get; } = new(0, 3, 0);

    /// <summary>Adds the stored forms that <c>docs/deploy/upgrading.md</c> lists for this level.</summary>
    public static Version V04 { get; } = new(0, 4, 0);

    /// <summary>Adds the stored forms that <c>docs/internals/journal-format.md</c> lists for this level.</summary>
    public static Version V05 { get; } = new(0, 5, 0);

    /// <summary>Adds the stored forms that <c>docs/internals/journal-format.md</c> lists for this level.</summary>
    public static Version V06 { get; } = new(0, 6, 0);

    /// <summary>Adds the requests of current queries.</summary>
    public static Version V07 { get; } = new(0, 7, 0);

    /// <summary>The level of a new book, and the highest that this release can open.</summary>
    public static Version Newest => V07;

    /// <summary>Call it before a feature stores or sends anything that an older release cannot read.</summary>
    /// <param name="level">The current level of the book or journal.</param>
    /// <param name="needed">The level that the feature needs.</param>
    /// <param name="feature">The subject of the error message.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, with the remedy.</exception>
    public static void Require(Version level, Version needed, string feature)
    {
        if (level < needed)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{feature} needs the book at level {needed}, but it is at level {level}. Once every process runs Daybook {needed} or " +
                "later and you will not roll back, run 'daybook upgrade finalize'.");
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>: this release is too old for the level.</exception>
    public static void RequireKnown(Version? level)
    {
        if (level > Newest)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"The book was upgraded to level {level}, and this process supports levels up to {Newest}. Run Daybook {level} or later.");
    }
}
