using System.IO.Enumeration;

namespace Daybook.Cli.Importing;

/// <summary>
/// Selects the imported streams of a book that Marten should still have. One that it lacks was either deleted there, or belongs to another
/// store, and only the operator knows which.
/// </summary>
/// <param name="categories">The categories of the mapping file, as patterns with <c>*</c>.</param>
/// <param name="kept">The streams that may stay in the book, as names or patterns with <c>*</c>.</param>
internal sealed class VanishedStreams(IReadOnlyList<string> categories, IReadOnlyList<string> kept)
{
    private readonly HashSet<string> _keptNames = [.. kept];
    private readonly string[] _keptPatterns = [.. kept.Where(name => name?.Contains('*', StringComparison.Ordinal) == true)];

    /// <summary>Whether a stream of the book that Marten lacks needs the operator's decision.</summary>
    public bool IsUndecided(string stream, MartenTally tally) => tally.Place > 0 && !_keptNames.Contains(stream)
        && MatchesAny(categories, new StreamId(stream).Category) && !MatchesAny(_keptPatterns, stream);

    public static string Describe(long count, string first) =>
        $"Marten no longer has {Plural.Of(count, "stream")} that an import has copied. If they were deleted there, delete them from the " +
        "book with 'daybook aggregates delete', or import into a new book. If they belong to another store or should stay, list them " +
        $"in the mapping file: \"keepStreams\": [\"{first}\"], where * matches any text. --report FILE lists them all.";

    private static bool MatchesAny(IReadOnlyList<string> patterns, string text) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false));
}
