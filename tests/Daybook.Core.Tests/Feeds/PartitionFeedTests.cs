using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Projections;
using Daybook.Core.Tests.Streams;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Feeds;

/// <summary>The feed of an owner, driven as the owner drives it.</summary>
public sealed class PartitionFeedTests : IAsyncLifetime
{
    private readonly CountingStore _ledgers = new();
    private Journal _journal = null!;
    private PartitionFeed _feed = null!;
    private uint _entry;
    private JournalOffset _next;

    public async Task InitializeAsync()
    {
        _journal = await new JournalTakeover(_ledgers, new MemoryCoordinator(), new JournalIdentity(default, 1, default),
            Scheduler.ThreadPool)
            .RunAsync(new Epoch(1), default);
        _feed = new PartitionFeed(default, _journal, default, Scheduler.ThreadPool);
    }

    public async Task DisposeAsync() => await _journal.DisposeAsync();

    [Fact]
    public async Task J1_reader_at_the_end_gets_what_is_appended_without_the_ledger_and_not_before_it_is_durable()
    {
        for (var i = 0; i < 100; i++)
        {
            var reading = _feed.ReadAsync(_next, 10, Runs.Limit).AsTask();
            var (first, end) = (_next, await AppendAsync());
            Assert.False(reading.IsCompleted);
            _feed.Advance(end);
            Assert.Equal((first, end), ((await reading).First, (await reading).Next));
            if (i % 30 == 0)
                await RollAsync();
        }
        Assert.Equal(0, _ledgers.Read);
    }

    [Fact]
    public async Task J1_slow_reader_is_sent_to_the_ledger_and_misses_nothing()
    {
        var reading = _feed.ReadAsync(default, 1, Runs.Limit).AsTask();
        for (var i = 0; i < 100; i++)
            _feed.Advance(await AppendAsync(padding: 100_000));
        for (var next = (await reading).Next; next < _next;)
        {
            var batch = await _feed.ReadAsync(next, 1, Runs.Limit);
            Assert.Equal((next, next.Plus(1)), (batch.First, batch.Next));
            next = batch.Next;
        }
        Assert.InRange(_ledgers.Read, 50, 100);
    }

    [Fact]
    public async Task Nothing_is_copied_while_nobody_reads_at_the_end()
    {
        _feed.Advance(await AppendAsync());
        Assert.Equal(_next, (await _feed.ReadAsync(default, 10, Runs.Limit)).Next);
        Assert.Equal(1, _ledgers.Read);
    }

    private async Task<JournalOffset> AppendAsync(int padding = 10)
    {
        var entry = new EntryBuilder(_journal.Ledger, _entry++, _next, new RecordEncoder());
        entry.Begin(RecordKind.End);
        entry.Encoder.WriteBytes(new byte[padding]);
        entry.Complete();
        entry.Seal(_journal.Epoch);
        _feed.Offer(entry);
        await _journal.AppendAsync(entry.Bytes);
        _next = entry.Next;
        entry.Dispose();
        return _next;
    }

    private async Task RollAsync()
    {
        await _journal.RollAsync(_next, default);
        _entry = 0;
    }
}
