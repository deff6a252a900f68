using Daybook.Projections;

namespace Daybook.Core.Tests.Budget;

public sealed class DocumentWeightTests
{
    [Theory]
    [InlineData(1000, 1000, 200, 0)]
    [InlineData(1000, 1000, 20_000, 80_000)]
    [InlineData(1, 1, 20_000, 80_000)]
    [InlineData(10, 10_000, 100, 400_000)]
    [InlineData(1000, 1, 5_000_000, 0)]
    [InlineData(1000, 0, 0, 0)]
    public void Documents_count_if_smaller_writes_would_save_memory(int events, int documents, int size, long bytesPerEvent)
    {
        var weight = new DocumentWeight();

        weight.Note(events, Enumerable.Repeat(size, documents));
        weight.Note(0, []);

        Assert.Equal(bytesPerEvent, weight.BytesPerEvent);
    }
}
