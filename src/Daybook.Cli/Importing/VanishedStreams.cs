using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Daybook.Cli.Importing;

/// <summary>
/// Selects the imported streams of a book that Marten should still have. One that it lacks was either deleted there, or belongs to another
/// store, and only the operator knows which.
/// </summary>
/// <param name="mapped">Match the names that the mapping file can give to streams.</param>
/// <param name="kept">The streams that may stay in the book, as names or patterns with <c>*</c>.</param>
internal sealed class VanishedStreams(IReadOnlyList<Regex> mapped, IReadOnlyList<string> kept)
{
    private readonly HashSet<string> _keptNames = [.. kept];
    private readonly string[] _keptPatterns = [.. kept.Where(name => name?.Contains('*', StringComparison.Ordinal) == true)];

    /// <summary>Whether a stream of the book that Marten lacks needs the operator's decision.</summary>
    public bool IsUndecided(string stream, MartenTally tally) => tally.Place > 0 && !_keptNames.Contains(stream)
        && mapped.Any(names => names.IsMatch(stream))
        && !_keptPatterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, stream, ignoreCase: false));

    public static string Describe(long count, string first) =>
        $"Marten no longer has {Plural.Of(count, "stream")} that an import has copied. --report FILE lists them all. If they were " +
        "deleted there, import into a new book, or delete them from this one: start the application with its dashboard, run " +
        $"'daybook aggregates delete {first} --book http://HOST:PORT' for each, stop the application, and import again. If they belong " +
        $"to another store or should stay, list them in the mapping file: \"keepStreams\": [\"{first}\"], where * matches any text.";
}
