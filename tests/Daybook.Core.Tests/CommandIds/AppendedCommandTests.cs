using Daybook.Core.Log;
using Daybook.Scheduling;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>A busy partition indexes its commands from memory, with the same result as from the journal.</summary>
public sealed class AppendedCommandTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new() { BusyRate = 0 };
    private readonly ManualTime _time = new();

    private JournalReader Journal => _busy.Owner.Journal.Reader;

    public async Task InitializeAsync()
    {
        await _busy.OpenAsync();
        await _busy.SendSamplesAsync();
    }

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task Commands_that_were_indexed_from_memory_keep_their_outcomes_across_a_restart()
    {
        await _busy.PushOutAsync();
        await _busy.ExpectRetriesAsync();
        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(700)]
    [InlineData(2048)]
    public async Task Each_range_has_the_commands_of_the_journal(int step)
    {
        await _busy.TrafficAsync(step == 1 ? 20 : 4500);
        await _busy.SendSamplesAsync();
        var (appended, head) = (new AppendedCommands(default, busyRate: 0, _time), _busy.Book.Partitions[0].Head!.Value);
        await OfferAsync(appended, default, head);

        for (var from = default(JournalOffset); from < head; from = from.Plus(step))
        {
            var end = new JournalOffset(Math.Min(from.Value + step, head.Value));
            using var taken = await TakeAsync(appended, from, end);
            using var read = NewBuilder(from);
            await read.ReadAsync(Journal, end, Scheduler.ThreadPool, default);
            Assert.Equal((read.Run, read.Items.Count), (taken.Run, taken.Items.Count));
        }
    }

    [Fact]
    public async Task Only_what_was_appended_while_the_partition_was_busy_is_taken()
    {
        var appended = new AppendedCommands(default, busyRate: 100, _time);
        var busyFrom = await BusySecondAsync(appended, default);
        var head = await BusySecondAsync(appended, busyFrom);
        using var early = await TakeAsync(appended, busyFrom.Plus(-1), head);
        using var busy = await TakeAsync(appended, busyFrom, busyFrom.Plus(10));
        _time.Advance(TimeSpan.FromSeconds(1));
        appended.Tick();
        using var idle = await TakeAsync(appended, busy.Next, head);

        Assert.Equal([busyFrom.Plus(-1), busyFrom.Plus(10), busyFrom.Plus(10)], [early.Next, busy.Next, idle.Next]);
    }

    private static CommandRunBuilder NewBuilder(JournalOffset from) => new(key: 1, from, horizon: long.MinValue, notBefore: 0);

    private static async Task<CommandRunBuilder> TakeAsync(AppendedCommands appended, JournalOffset from, JournalOffset end)
    {
        var builder = NewBuilder(from);
        await builder.TakeAsync(appended, end, Scheduler.ThreadPool, default);
        return builder;
    }

    private async Task<JournalOffset> BusySecondAsync(AppendedCommands appended, JournalOffset from)
    {
        await _busy.TrafficAsync(100);
        var head = _busy.Book.Partitions[0].Head!.Value;
        await OfferAsync(appended, from, head);
        _time.Advance(TimeSpan.FromSeconds(1));
        appended.Tick();
        return head;
    }

    private async Task OfferAsync(AppendedCommands appended, JournalOffset from, JournalOffset end)
    {
        await using var cursor = new JournalCursor(Journal, from);
        while (await cursor.ReadAsync(end, default) is { } entry)
            appended.Offer(entry.Frame.Next, entry.Data.Span);
    }
}
