namespace Daybook.Core.Model;

/// <summary>Finds the name that somebody may have meant.</summary>
internal static class NameDistance
{
    /// <summary>The known name that differs in the fewest characters; null when even that one differs in half of them.</summary>
    public static string? Nearest(string name, IEnumerable<string> known)
    {
        var (nearest, least) = ((string?)null, (Math.Max(name.Length, 2) / 2) + 1);
        foreach (var candidate in known.Order(StringComparer.Ordinal))
        {
            if (Between(name.ToUpperInvariant(), candidate.ToUpperInvariant()) is var distance && distance < least)
                (nearest, least) = (candidate, distance);
        }
        return nearest;
    }

    /// <summary>How many characters must be inserted, deleted or replaced to make one of the other (Levenshtein, 1966).</summary>
    private static int Between(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        for (var i = 1; i <= one.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= other.Length; j++)
            {
                var replaced = diagonal + (one[i - 1] == other[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j], row[j - 1]) + 1);
            }
        }
        return row[^1];
    }
}
