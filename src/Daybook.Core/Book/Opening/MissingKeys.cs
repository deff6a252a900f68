namespace Daybook;

/// <summary>Names the data subjects whose keys are missing, in messages of a bounded length.</summary>
internal static class MissingKeys
{
    private const int MostNamed = 20;

    public static string Describe(IReadOnlyCollection<string> subjects) =>
        $"'{string.Join("', '", subjects.Order(StringComparer.Ordinal).Take(MostNamed))}'" +
        (subjects.Count > MostNamed ? $" and {subjects.Count - MostNamed} more" : "");
}
