namespace Daybook.Tiers;

/// <summary>The tier of this test run, which <c>DAYBOOK_TIER</c> selects: <c>quick</c>, <c>default</c> or <c>soak</c>.</summary>
internal static class Tier
{
    private static readonly bool s_isSoak = Environment.GetEnvironmentVariable("DAYBOOK_TIER") == "soak";

    /// <summary>The size of a campaign, such as its number of seeds, rounds or kills.</summary>
    /// <param name="usual">The size in the quick and default tiers.</param>
    /// <param name="soak">The size in the soak tier.</param>
    public static int Size(int usual, int soak) => s_isSoak ? soak : usual;

    /// <summary>The cases of a theory that goes through a range: a sample, or all of them in the soak tier.</summary>
    /// <param name="first">The first case.</param>
    /// <param name="last">The last case.</param>
    /// <param name="sample">The cases of the quick and default tiers.</param>
    public static TheoryData<int> Range(int first, int last, int[] sample) =>
        [.. s_isSoak ? Enumerable.Range(first, last - first + 1) : sample];
}
