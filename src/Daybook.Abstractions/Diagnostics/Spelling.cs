namespace Daybook.Diagnostics;

/// <summary>Compares an unknown name with known ones, to report a mistake. It never selects anything. The analyzers compile this
/// file too.</summary>
internal static class Spelling
{
    private const int MostListed = 20, ShortestSimilar = 4;

    /// <summary>Whether two names differ at most in case and punctuation, like <c>BankAccount</c> and <c>bank-account</c>.</summary>
    public static bool AreAlike(string one, string other) => Letters(one) == Letters(other);

    /// <summary>Whether they also differ in at most two adjacent letters.</summary>
    public static bool AreSimilar(string one, string other)
    {
        var left = Letters(one);
        var right = Letters(other);
        var shortest = Math.Min(left.Length, right.Length);
        var start = left.Zip(right, (a, b) => a == b).TakeWhile(isSame => isSame).Count();
        var end = 0;
        while (start + end < shortest && left[^(end + 1)] == right[^(end + 1)])
            end++;
        return Math.Max(left.Length, right.Length) - start - end <= (shortest < ShortestSimilar ? 0 : 2);
    }

    /// <summary>Names for a message.</summary>
    public static string List(IReadOnlyCollection<string> names) =>
        names.Count == 0 ? "none" : $"'{string.Join("', '", names.Take(MostListed))}'{(names.Count > MostListed ? " and others" : "")}";

    private static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant));
}
