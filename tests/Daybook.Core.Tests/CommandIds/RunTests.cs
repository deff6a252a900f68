using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.CommandIds;

public sealed class RunTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly Random _random = new(7);

    [Theory, InlineData(1, 0), InlineData(3000, 0), InlineData(40, 20_000)]
    public async Task Run_finds_each_of_its_items_and_no_other(int count, int valueBytes)
    {
        var hashes = Hashes(count);
        var reader = await WriteAsync(hashes, first: 0, valueBytes);
        var filter = await reader.ReadFilterAsync(default);
        foreach (var (offset, hash) in hashes.Index().Take(200))
        {
            var item = Assert.Single(await reader.FindAsync(hash, default));
            Assert.Equal((offset, valueBytes), (item.Offset.Value, item.Value.Length));
            Assert.Empty(await reader.FindAsync(hash + 1, default));
        }
        Assert.All(hashes, hash => Assert.True(filter.MayContain(hash)));
        Assert.InRange(Hashes(10_000).Count(filter.MayContain), 0, 50);
    }

    [Theory, InlineData(0ul), InlineData(1ul << 63), InlineData(ulong.MaxValue)]
    public async Task Equal_hashes_are_all_found_though_they_overflow_their_entry(ulong hash)
    {
        ulong[] others = Hashes(100), hashes = [.. others, .. Enumerable.Repeat(hash, 100)];
        var reader = await WriteAsync(hashes, first: 0, valueBytes: 1000);
        Assert.Equal(100, (await reader.FindAsync(hash, default)).Count);
        foreach (var other in others)
            Assert.Single(await reader.FindAsync(other, default));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Merge_keeps_the_items_within_the_ranges_in_order(bool permanentOnly)
    {
        MergeInput[] inputs =
        [
            new(await WriteAsync(Hashes(1000), 0), new(500), new(1000)),
            new(await WriteAsync(Hashes(1000), 1000), new(1000), new(1700)),
            new(await WriteAsync(Hashes(10), 2000), new(2000), new(2000)),
        ];
        var merged = await WriteAsync(new(default, 2000, 24_000), writer => RunMerge.RunAsync(inputs, permanentOnly, writer, default));

        var items = new List<RunItem>();
        foreach (var each in await merged.ReadAllAsync(default).ToListAsync())
        {
            for (var block = each; block.TryRead(out var item);)
                items.Add(item);
        }
        Assert.Equal(items.Select(item => item.Hash).Order(), items.Select(item => item.Hash));
        Assert.Equal(Enumerable.Range(500, 1200).Where(i => !permanentOnly || i % 10 == 0), items.Select(i => (int)i.Offset.Value).Order());
    }

    [Fact]
    public void Fresh_time_ordered_id_is_outside_the_range_unless_a_clock_was_far_ahead()
    {
        var range = IdRange.Empty.With(new CommandKey(1, 1000), recorded: 1000).With(new CommandKey(2, 2000), recorded: 2000);
        Assert.Equal([false, true, true, false, false], new[] { 999, 1000, 2000, 2001, -1 }.Select(at => range.MayContain(new(0, at))));

        var spoiled = range.With(new CommandKey(3, 9_000_000), recorded: 2000);
        Assert.Equal(2000, spoiled.Greatest);
        Assert.True(spoiled.MayContain(new CommandKey(3, 9_000_000)));
    }

    [Theory, InlineData(1, true, 4), InlineData(50, true, 4), InlineData(1, false, 2), InlineData(50, false, 2)]
    public void Merges_keep_runs_few_and_write_each_id_a_few_times(int spread, bool areRandom, int times)
    {
        const int Added = 400, Retention = Added;
        var ids = IdRange.Empty with { Random = areRandom };
        var (index, written, all) = (new CommandIndex(0, default, default, []), 0L, 0L);
        for (var i = 0; i < Added; i++)
        {
            var count = 1000 * _random.Next(1, spread + 1);
            (index, all) = (index.Replace([], Sized(new CommandRun(new(i), new(i + 1), i, i, ids), count)), all + count);
            while (MergePolicy.Choose([.. index.Runs], Retention) is [_, ..] runs)
            {
                index = index.Replace(runs, Sized(CommandRun.Of(runs), runs.Sum(run => run.Layout.Count)));
                written += runs.Sum(run => run.Layout.Count);
            }
        }
        Assert.InRange(index.Runs.Count, 4, 40);
        Assert.InRange(written, all / 2, times * all);

        static CommandRun Sized(CommandRun run, long count) => run with { Layout = new RunLayout(default, count, 0, 0, 1, 1, 0) };
    }

    private ulong[] Hashes(int count) => [.. Enumerable.Range(0, count).Select(_ => (ulong)_random.NextInt64() << 1)];

    /// <summary>Every tenth item is permanent.</summary>
    private async Task<RunReader> WriteAsync(ulong[] hashes, int first, int valueBytes = 0)
    {
        using var buffer = new RunBuffer();
        foreach (var (i, hash) in hashes.Index())
        {
            var start = buffer.Values.Length;
            buffer.Values.WriteRaw(new byte[valueBytes]);
            buffer.Add(hash, new JournalOffset(first + i), i % 10 == 0, start);
        }
        return await WriteAsync(new RunSize(new(first), buffer.Count, buffer.Bytes), writer => buffer.WriteAsync(writer, default));
    }

    private async Task<RunReader> WriteAsync(RunSize size, Func<RunWriter, ValueTask> fill)
    {
        await using var ledger = await _ledgers.CreateAsync();
        using var writer = new RunWriter(ledger, new Epoch(1), size, Scheduler.ThreadPool);
        await fill(writer);
        var layout = await writer.EndItemsAsync(default);
        await writer.CloseAsync("{}"u8.ToArray(), default);
        return new RunReader(_ledgers, layout);
    }
}
