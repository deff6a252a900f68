using System.Diagnostics.Metrics;
using Daybook.Core.Features;
using Daybook.EntityFrameworkCore;
using Daybook.Servers;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Outbox;

public sealed class OutboxOrderTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Waiting_row_holds_back_the_commands_that_share_any_aggregate_whatever_the_clocks(bool isOfRelease040)
    {
        await using var club = new ClubHost { Doorman = { Holds = command => command is Jot { Text: "a" } } };
        await club.StartAsync();
        foreach (var command in new object[] { new Jot("ann", "a"), new Share("bob", "ann", "b"), new Jot("bob", "c") })
            await club.QueueAsync(command);
        await using (var db = club.Open())
        {
            await db.Database.ExecuteSqlAsync($"""
                update daybook_outbox set key = (9 - id) || substr(key, 2),
                    content = iif({isOfRelease040}, json_remove(content, '$.others', '$.book'), content)
                """);
        }
        await club.StartAsync();

        Assert.IsType<Outcome.Accepted>(await club.RelayAsync(new Jot("cy", "x")));
        Assert.Null(await club.TextAsync("bob"));
        club.Doorman.Holds = _ => false;
        await club.EmptiedAsync();

        Assert.Equal(("ab", "bc"), (await club.TextAsync("ann"), await club.TextAsync("bob")));
    }

    [Fact]
    public async Task Command_passes_a_backlog_of_several_pages_which_the_gauges_show()
    {
        await using var club = new ClubHost { Doorman = { Holds = command => command is Jot { Diary: "ann" } } };
        await club.StartAsync();
        await using var db = club.Open();
        for (var i = 0; i < 1234; i++)
            db.Enqueue(new Jot("ann", "a"));
        await db.SaveChangesAsync();

        Assert.IsType<Outcome.Accepted>(await club.RelayAsync(new Jot("bob", "b")));

        await Wait.UntilAsync(() => Gauge("daybook.outbox.backlog").Contains(1234), "the backlog was reported");
        Assert.Contains(Gauge("daybook.outbox.age"), age => age > 0);
    }

    [Fact]
    public async Task Only_a_limited_number_of_commands_is_sent_at_once()
    {
        var (gate, entered) = (new TaskCompletionSource<bool>(), 0);
        var table = new MemoryOutbox();
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(DiaryHandlers)).HandleOutboxRejections<Amend>((_, _) =>
        {
            Interlocked.Increment(ref entered);
            return new(gate.Task);
        });
        table.AddTo(builder);
        await using var book = await builder.OpenAsync();
        for (var i = 0; i < 200; i++)
            await table.QueueAsync(book, new Amend($"d{i}", "a"));

        await Wait.UntilAsync(() => entered >= RowsInFlight.MostPerTenant, "the places were taken");
        Assert.IsType<Outcome.Accepted>(await (await table.QueueAsync(book.ForTenant("north"), new Jot("ann", "a"))).OutcomeAsync());

        Assert.Equal(RowsInFlight.MostPerTenant, entered);
        gate.SetResult(true);
        await Wait.UntilAsync(() => table.Contents.Count == 0, "all were sent");
    }

    [Fact]
    public void Retries_back_off_and_speed_up_after_a_success()
    {
        var time = new Testing.Time.ManualTime();
        var retries = new RowRetries(time, perSecond: 1);
        List<string> keys = ["a", "b", "c", "d"];
        keys.ForEach(key => retries.Add(key, "failed"));
        Assert.False(retries.Advance());

        time.Advance(TimeSpan.FromSeconds(1));
        retries.Advance();
        retries.NoteSuccess(Assert.Single(keys, key => !retries.Holds(key, 1)));
        retries.Advance();

        Assert.Single(keys, key => retries.Holds(key, 2));
        retries.KeepThoseOf(3);
        Assert.True(retries.IsEmpty);
    }

    private static List<double> Gauge(string name)
    {
        var values = new List<double>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Name == name)
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => values.Add(value));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }
}
