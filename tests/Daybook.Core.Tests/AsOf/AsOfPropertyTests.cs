using System.Text.Json;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;

namespace Daybook.Core.Tests.AsOf;

/// <summary>Random histories with wrong clocks, restarts, crashes and upgrades. Every read must equal a plain scan of all events.</summary>
[Slow]
public sealed class AsOfPropertyTests
{
    private static readonly string[] s_wallets = [.. DatedBook.KeysIn(0).Take(2), .. DatedBook.KeysIn(1).Take(2)];

    private delegate Task<IReadOnlyList<Aggregate<Wallet>>> Reader(Book book, string[] wallets, DateTimeOffset time);

    [Fact]
    public async Task Reads_equal_a_plain_scan()
    {
        for (var seed = 0; seed < Tier.Size(8, 400); seed++)
            Assert.Null(await FindDifferenceAsync(seed,
                async (book, wallets, time) => await book.ReadTogetherAsOfAsync<Wallet>(wallets, time)));
    }

    [Fact]
    public async Task Scan_finds_a_reader_that_splits_transactions() => Assert.NotNull(await FindAnyAsync(async (book, wallets, time) =>
        await Task.WhenAll(wallets.Select(wallet => book.ReadAsOfAsync<Wallet>(wallet, time).AsTask()))));

    [Fact]
    public async Task Scan_finds_a_reader_that_expects_order() => Assert.NotNull(await FindAnyAsync(async (book, wallets, time) =>
    {
        if (wallets is not [var only])
            return await book.ReadTogetherAsOfAsync<Wallet>(wallets, time);
        var last = await book.Streams.ReadAsync(StreamId.For("wallet", only)).LastOrDefaultAsync(each => each.Metadata.Time <= time);
        return [await book.ReadAsync<Wallet>(only, last?.Version ?? StreamVersion.None)];
    }));

    private static async Task<string?> FindAnyAsync(Reader read)
    {
        string? difference = null;
        for (var seed = 0; seed < 16 && difference is null; seed++)
            difference = await FindDifferenceAsync(seed, read);
        return difference;
    }

    private static async Task<string?> FindDifferenceAsync(int seed, Reader read)
    {
        var random = new Random(seed);
        await using var dated = new DatedBook(new LevelBook())
        {
            Limits = limits => limits with { DirtyHeads = 8, SnapshotEvery = 5, LedgerBytes = 20_000, RecoveryPointEvery = 150 },
        };
        await dated.OpenAsync();
        await dated.FundAsync(s_wallets);
        for (var round = 0; round < 8; round++)
        {
            for (var step = 0; step < 25; step++)
                await StepAsync(dated, random, hasWrongDates: seed % 2 == 0);
            if (random.Next(3) is var ending and > 0)
                await dated.OpenAsync(isCrash: ending == 2);
            if (await CompareAsync(dated, random, read) is { } difference)
                return $"Seed {seed}, round {round}: {difference}";
        }
        return null;
    }

    private static async Task StepAsync(DatedBook dated, Random random, bool hasWrongDates)
    {
        var right = dated.Now + TimeSpan.FromSeconds(random.Next(12) == 0 ? -random.Next(400) : random.Next(60));
        dated.Now = hasWrongDates && random.Next(60) is var wrong and < 2 ? right.AddYears(wrong == 0 ? 9 : -9) : right;
        await Task.WhenAll(Enumerable.Range(0, 1 + random.Next(3)).Select(_ => random.GetItems(s_wallets, 2)).ToList().Select(pair =>
            pair[0] == pair[1] ? dated.AcceptAsync(new Change(pair[0], 7)) : dated.AcceptAsync(new Move(pair[0], pair[1], 3))));
        dated.Now = right;
    }

    private static async Task<string?> CompareAsync(DatedBook dated, Random random, Reader read)
    {
        var events = new Dictionary<string, List<RecordedEvent>>();
        foreach (var wallet in s_wallets)
            events[wallet] = await dated.Book.Streams.ReadAsync(StreamId.For("wallet", wallet)).ToListAsync();
        for (var i = 0; i < 40; i++)
        {
            var wallets = random.GetItems(s_wallets, 1 + random.Next(4)).Distinct().ToArray();
            var time = events[wallets[0]][random.Next(events[wallets[0]].Count)].Metadata.Time.AddTicks(random.Next(-1, 2));
            var expected = Scan([.. wallets.Select(wallet => events[wallet])], time, dated.Now)
                .Select(kept => (kept.Count, AmountOf(kept)));
            var found = (await read(dated.Book, wallets, time)).Select(each => ((int)each.Version.Value, each.State?.Amount ?? 0));
            if (!expected.SequenceEqual(found))
                return $"{string.Join(", ", wallets)} as of {time:O} are {string.Concat(found)}, not {string.Concat(expected)}";
        }
        return null;
    }

    /// <summary>The rule of docs/build/as-of.md, on all events.</summary>
    private static List<RecordedEvent>[] Scan(List<RecordedEvent>[] streams, DateTimeOffset time, DateTimeOffset now)
    {
        var horizon = (time > now ? time : now).AddMinutes(1);
        var ends = Array.ConvertAll(streams, events => events.TakeWhile(each => each.Metadata.Time <= time || each.Metadata.Time > horizon)
            .ToList().FindLastIndex(each => each.Metadata.Time <= time) + 1);
        while (true)
        {
            var dropped = streams.SelectMany((events, i) => events.Skip(ends[i])).Select(each => each.Metadata.CommandId).ToHashSet();
            int[] whole = [.. streams.Select(events => events.TakeWhile(each => !dropped.Contains(each.Metadata.CommandId)).Count())];
            if (whole.SequenceEqual(ends))
                return [.. streams.Select((events, i) => events[..ends[i]])];
            ends = whole;
        }
    }

    private static int AmountOf(List<RecordedEvent> events) =>
        events.Skip(1).Sum(each => JsonElement.Parse(each.Data.Span).GetProperty("by").GetInt32());
}
