using Daybook.Releases.Atomic;

namespace Daybook.Releases.Tests.Support;

internal static class AtomicAssert
{
    /// <summary>The projection gets both events of each transfer after its position, and no other event.</summary>
    /// <param name="sample">A sample that this version has not opened yet.</param>
    /// <param name="stored">The position that its release left in the sink.</param>
    public static async Task ContinuesAsync(AtomicSample sample, object? stored)
    {
        var position = TransactionPosition.Parse(Assert.IsType<string>(stored));
        await using var book = await sample.OpenAsync();

        Assert.Equal(AtomicSample.Unprojected, await book.Streams.ReadTransactionsAsync(position).CountAsync());
        Assert.Equal(2 * AtomicSample.Unprojected, sample.Funds.Applied);
        Assert.Equal(4000, (await book.ReadModel<Fund>().QueryAsync().ToListAsync()).Sum(row => row.Value.Amount));
    }
}
