using Daybook.Releases.Samples;

namespace Daybook.Releases.Truncation;

/// <summary>A book with a recovery point, whose first ledger was truncated: snapshots are all that is left of its states.</summary>
internal sealed class TruncatedSample(string folder) : Sample(folder)
{
    private static readonly string[] s_keys = ["k0", "k1", "k2"];

    public override IEnumerable<Step> Steps => [.. Filler.Steps.Skip(500).Take(3), .. Filler.Steps.TakeLast(3)];

    public override Step Next => Step.Of(9000, new LabelTeam("k0", "new"));

    protected override int Partitions => 1;

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(LabelHandlers));

    protected override async Task WriteAsync()
    {
        await RunAsync(s_keys.SelectMany(key => Enumerable.Repeat(key, 7)).SelectMany((key, i) => new[]
        {
            Step.Of(100 + i, new LabelTally(key, $"label {i}")), Step.Of(200 + i, new LabelRoll(key, $"label {i}")),
            Step.Of(300 + i, new LabelTeam(key, $"label {i}")), Step.Of(400 + i, new LabelStock(key, $"label {i}")),
        }));
        await using var book = await OpenAsync();
        await Filler.SendAsync(book);
        await BookReading.UntilAsync("the first ledger is truncated", async () =>
            (await book.TruncateAsync(new PartitionId(0), book.Partitions[0].Head!.Value)).Value > 0);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in s_keys)
        {
            yield return await book.StateAsync<Tally>(key);
            yield return await book.StateAsync<Roll>(key);
            yield return await book.StateAsync<Team>(key, show: team => team.Members.Order(StringComparer.Ordinal));
            yield return await book.StateAsync<Stock>(key, show: stock => stock.Labels.OrderBy(label => label.Key, StringComparer.Ordinal));
            foreach (var line in await book.EventsAsync($"team/{key}"))
                yield return line;
        }
        yield return await book.StateAsync<Tally>(Filler.Key);
    }
}
