namespace Daybook.Core.Log;

/// <summary>The sizes and times that summaries keep to. Only tests change them.</summary>
internal sealed record SummaryLimits
{
    /// <summary>A range ends with the entry that reaches this size.</summary>
    public int RangeBytes { get; init; } = 16 * 1024;

    /// <summary>The most ranges in a block, which is what a reader fetches and keeps at a time.</summary>
    public int BlockRanges { get; init; } = 1024;

    /// <summary>A journal with fewer records is scanned so fast that it gets no stored summaries.</summary>
    public int LeastRecords { get; init; } = 2048;

    /// <summary>For how many bytes of the journal an owner may hold summaries before it must store them, and how many it summarizes in one
    /// step when it fills a gap.</summary>
    public long StepBytes { get; init; } = 32 << 20;

    /// <summary>How long a new owner waits before it reads the journal to fill gaps.</summary>
    public TimeSpan FillAfter { get; init; } = TimeSpan.FromSeconds(5);
}
