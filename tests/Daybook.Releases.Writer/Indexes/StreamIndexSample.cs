using System.Globalization;
using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;
using Daybook.Releases.Truncation;

namespace Daybook.Releases.Indexes;

/// <summary>Aggregates whose heads are only in the stream index, and a rare category that the summaries find.</summary>
internal sealed class StreamIndexSample(string folder) : Sample(folder)
{
    private const int Tallies = 1200;

    public override IEnumerable<Step> Steps =>
        [Step.Of(1, new Open("a0")), Step.Of(2, new Deposit("a0", 10)), Step.Of(3, new Deposit("a0", 5))];

    public override Step Next => Step.Of(9000, new LabelTally("t0", "new"));

    protected override int Partitions => 1;

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(AccountHandlers)).AddHandlers(typeof(LabelHandlers));

    protected override async Task WriteAsync()
    {
        await RunAsync(Steps.Take(2));
        await using (var book = await OpenAsync())
        {
            foreach (var numbers in Enumerable.Range(0, Tallies).Chunk(100))
                await Task.WhenAll(numbers.Select(n => Step.Of(10_000 + n, new LabelTally($"t{n}", "")).SendAsync(book).AsTask()));
        }
        await RunAsync(Steps.Skip(2));
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in (string[])["t0", "t600", $"t{Tallies - 1}", $"t{Tallies}"])
            yield return await book.StateAsync<Tally>(key);
        yield return $"{await book.Streams.StreamsAsync("tally").CountAsync()} tallies";
        await foreach (var e in book.Streams.ReadAllAsync(filter: new EventFilter { Category = "account" }))
        {
            var then = await book.ReadAsOfAsync<Account>("a0", e.Recorded.Metadata.Time);
            yield return string.Create(CultureInfo.InvariantCulture, $"as of version {e.Recorded.Version.Value}: {then.State?.Balance}");
        }
    }
}
