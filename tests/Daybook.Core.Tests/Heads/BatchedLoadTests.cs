using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Heads;

/// <summary>Cold aggregates whose requests are taken in one turn.</summary>
public sealed class BatchedLoadTests
{
    private static readonly ManualResetEventSlim s_readable = new(true);

    private readonly PagedBook _book = new();

    [Fact]
    public async Task Loads_share_the_reads_of_their_entries()
    {
        await FillAsync(19);
        await using var book = await Builder().OpenAsync();
        var reads = 0;
        _book.Ledgers.ThrowFromReads = _ =>
        {
            Interlocked.Increment(ref reads);
            return null;
        };
        string[] keys = [.. Enumerable.Range(0, 19).Select(i => $"{i * 7 % 19}")];

        Assert.Equal(keys, await Task.WhenAll(await ReadInOneTurnAsync(book, keys)));
        Assert.InRange(reads, 1, 5); // three entries with items, and perhaps the page and the filter
    }

    [Fact]
    public async Task Deserializer_that_does_not_return_fails_only_its_own_load()
    {
        await FillAsync(3);
        await using var book = await Builder().Configure(o => o.HandlerTimeout = TimeSpan.FromSeconds(2)).OpenAsync();
        s_readable.Reset();
        try
        {
            var reads = await ReadInOneTurnAsync(book, ["0", "1", "2"]);

            Assert.Equal(["0", "2"], [await reads[0], await reads[2]]);
            var error = await Assert.ThrowsAsync<DaybookException>(() => reads[1]);
            Assert.Contains("'sticker/1' cannot be read", error.Message, StringComparison.Ordinal);
        }
        finally
        {
            s_readable.Set();
        }
    }

    private static async Task<Task<string>[]> ReadInOneTurnAsync(Book book, IEnumerable<string> keys)
    {
        var (entered, posted) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        book.OwnerOf(default).Post(new InspectRequest<bool>(_ => entered.TrySetResult() && posted.Task.Wait(Wait.Limit)));
        await entered.Task;
        Task<string>[] reads = [.. keys.Select(async key => (await book.ReadAsync<Sticker>(key)).State!.Text)];
        posted.SetResult();
        return reads;
    }

    private DaybookBuilder Builder() => _book.Builder().AddHandlers(typeof(Printing));

    private async Task FillAsync(int count)
    {
        await using var book = await Builder().OpenAsync();
        for (var i = 0; i < count; i++)
            await book.Send(new Print($"{i}"));
        await book.OwnerOf(default).Heads.FlushAsync();
    }

    public sealed record Print(string Sticker);

    [EventType("sticker.printed")]
    public sealed record Printed(string Text);

    public sealed record Sticker
    {
        public Sticker(string text)
        {
            if (text == "1")
                s_readable.Wait();
            Text = text;
        }

        public string Text { get; }

        public string Padding { get; init; } = new('x', 400);

        public static Sticker Create(Printed e) => new(e.Text);
    }

    private static class Printing
    {
        public static Decision Handle(Print c, Sticker? sticker) => Decision.Emit(new Printed(c.Sticker));
    }
}
