using Daybook.Releases.Samples;

namespace Daybook.Releases.Rules;

/// <summary>States with conventions, and a read model that cannot be rebuilt because both partitions are truncated. 0.6.0 writes it with
/// the edition.</summary>
internal sealed class RulesSample(string folder) : Sample(folder)
{
    /// <summary>Has seven events, which are deleted.</summary>
    public const string Truncated = "old0";

    /// <summary>Has all of its seven events. The last one is negative.</summary>
    public const string Whole = "new";

    public override IEnumerable<Step> Steps =>
        Enumerable.Range(1, 7).Select(number => Step.Of(number, new Measure(Whole, number < 7 ? number : -1)));

    public override Step Next => Step.Of(9000, new Measure(Truncated, 100));

    protected override int Partitions => 2;

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(MeterHandlers)).AddProjection<Usages, Usage>();

    protected override async Task WriteAsync()
    {
        await RunAsync(Enumerable.Range(0, 28).Select(i => Step.Of(100 + i, new Measure($"old{i % 4}", i))));
        await using (var book = await OpenAsync())
        {
            foreach (var numbers in Enumerable.Range(10_000, 4000).Chunk(100))
                await Task.WhenAll(numbers.Select(i => Step.Of(i, new Measure($"filler{i % 16}", 1)).SendAsync(book).AsTask()));
            await book.SettleAsync();
            foreach (var partition in book.Partitions)
            {
                await BookReading.UntilAsync("the first ledger is truncated", async () =>
                    (await book.TruncateAsync(partition.Partition, partition.Head!.Value)).Value > 0);
            }
        }
        await RunAsync(Steps);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in Enumerable.Range(0, 4).Select(i => $"old{i}").Append(Whole))
            yield return await book.StateAsync<Meter>(key, show: meter => meter.Sum);
        foreach (var line in await book.EventsAsync($"meter/{Truncated}"))
            yield return line;
        await foreach (var line in book.DocumentsAsync<Usage>())
            yield return line;
    }
}
