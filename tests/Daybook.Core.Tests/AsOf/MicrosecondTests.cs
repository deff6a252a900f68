using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.AsOf;

/// <summary>The events table cuts times to microseconds. The state as of a row's time must have the row's event.</summary>
public sealed class MicrosecondTests
{
    [Fact]
    public async Task Time_cut_to_microseconds_includes_its_event_and_no_later_microsecond()
    {
        await using var dated = new DatedBook();
        await dated.OpenAsync();
        await dated.FundAsync("ann");
        for (var ticks = 0; ticks < 10; ticks++)
        {
            dated.Now = DatedBook.Start.AddMicroseconds(ticks + 1).AddTicks(ticks);
            await dated.AcceptAsync(new Change("ann", 1));
        }

        for (var row = 0; row <= 10; row++)
            Assert.Equal(2 + row, (await dated.Book.ReadAsOfAsync<Wallet>("ann", DatedBook.Start.AddMicroseconds(row))).Version.Value);
    }

    [Fact]
    public async Task System_clock_dates_events_in_whole_microseconds_so_a_tick_earlier_excludes_them()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers)).OpenAsync();
        await book.Insist(new Open("ann", 1000));
        for (var i = 0; i < 30; i++)
            await book.Insist(new Change("ann", 1));

        await foreach (var e in book.Streams.ReadAsync(StreamId.For("wallet", "ann")))
        {
            Assert.Equal(0, e.Metadata.Time.Nanosecond);
            Assert.True((await book.ReadAsOfAsync<Wallet>("ann", e.Metadata.Time.AddTicks(-1))).Version < e.Version);
        }
    }
}
