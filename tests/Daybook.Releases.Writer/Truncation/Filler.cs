using Daybook.Releases.Samples;

namespace Daybook.Releases.Truncation;

/// <summary>Enough commands to push earlier ones out of the command window and behind a recovery point.</summary>
internal static class Filler
{
    public const string Key = "filler";

    public static IEnumerable<Step> Steps => Enumerable.Range(10_000, 1100).Select(number => Step.Of(number, new LabelTally(Key, "")));

    /// <summary>Sends them a hundred at a time, so that they share their entries.</summary>
    public static async Task SendAsync(Book book)
    {
        foreach (var steps in Steps.Chunk(100))
            await Task.WhenAll(steps.Select(step => step.SendAsync(book).AsTask()));
    }
}
