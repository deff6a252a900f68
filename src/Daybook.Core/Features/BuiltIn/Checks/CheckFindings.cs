using System.Collections.Concurrent;

namespace Daybook.Core.Features;

/// <summary>The problems that the checks of a book have found in this process, for the health check. Safe for concurrent use.</summary>
internal sealed class CheckFindings
{
    private readonly ConcurrentDictionary<string, Func<string?>> _problems = new(StringComparer.Ordinal);

    /// <summary>Replaces what was reported for a part of the book.</summary>
    /// <param name="part">The part, such as <c>key store</c>.</param>
    /// <param name="describe">Returns the problem and its fix; null if there is none any more.</param>
    public void Report(string part, Func<string?> describe) => _problems[part] = describe;

    /// <summary>The problems, by the part of the book that has them.</summary>
    public Dictionary<string, object> Describe() => _problems.ToArray().OrderBy(problem => problem.Key, StringComparer.Ordinal)
        .Select(problem => (Part: problem.Key, Text: problem.Value())).Where(found => found.Text is not null)
        .ToDictionary(found => found.Part, found => (object)found.Text!);
}
