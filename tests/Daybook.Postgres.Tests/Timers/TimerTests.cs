using Daybook.Memory;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Timers;

/// <summary>Timers that are kept in PostgreSQL.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class TimerTests(SharedPostgres postgres)
{
    private const int Lamps = 1200;
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Commands_are_sent_in_time_after_a_restart_and_cancelled_ones_never()
    {
        var database = await postgres.DatabaseAsync();
        await using (var book = await OpenAsync(database, TimeSpan.Zero))
        {
            await SendAsync(book,
                Enumerable.Range(0, Lamps).Select(i => new Light($"l{i}", DateTimeOffset.UtcNow.AddHours(i % 3 == 0 ? 3 : 1))));
            await SendAsync(book, Enumerable.Range(0, Lamps).Where(i => i % 3 == 1).Select(i => new Keep($"l{i}")));
        }
        await using (var book = await OpenAsync(database, TimeSpan.FromHours(2)))
            await ExpectDarkAsync(book, i => i % 3 == 2);
        await using (var book = await OpenAsync(database, TimeSpan.FromHours(4)))
            await ExpectDarkAsync(book, i => i % 3 != 1);
    }

    private async Task<Book> OpenAsync(string database, TimeSpan later) => await new DaybookBuilder()
        .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UsePostgresProjections(database)
        .AddHandlers(typeof(LampHandlers)).AddTimers().Configure(o => o.Partitions = 2).OpenAsync(time: new LaterTime(later));

    private static async Task SendAsync<TCommand>(Book book, IEnumerable<TCommand> commands)
        where TCommand : notnull
    {
        foreach (var outcome in await Task.WhenAll(
            commands.Select(command => book.SendAsync(command, new CommandId(Guid.NewGuid())).AsTask())))
            Assert.IsType<Outcome.Accepted>(outcome);
    }

    /// <summary>Waits until these lamps are dark, each put out once, and expects that the others burn.</summary>
    private static async Task ExpectDarkAsync(Book book, Func<int, bool> isDark)
    {
        for (var i = 0; i < Lamps; i++)
        {
            while (isDark(i) && (await book.ReadAsync<Lamp>($"l{i}")).State!.TimesPutOut == 0)
                await Task.Yield();
        }
        for (var i = 0; i < Lamps; i++)
            Assert.Equal(isDark(i) ? 1 : 0, (await book.ReadAsync<Lamp>($"l{i}")).State!.TimesPutOut);
    }

    /// <summary>The system's clock, set forwards.</summary>
    internal sealed class LaterTime(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
    }

    [EventType("lamp.lit")]
    private sealed record Lit;

    [EventType("lamp.put-out")]
    private sealed record PutOut;

    private sealed record Lamp(int TimesPutOut)
    {
        public static Lamp Create(Lit e) => new(0);

        public Lamp Apply(PutOut e) => new(TimesPutOut + 1);
    }

    private sealed record Light(string Lamp, DateTimeOffset Until);

    private sealed record Keep(string Lamp);

    private sealed record Darken(string Lamp);

    private static class LampHandlers
    {
        public static Decision Handle(Light c, Lamp? lamp) => Decision.Emit(new Lit()).Schedule(new Darken(c.Lamp), c.Until, "dark");

        public static Decision Handle(Keep c, Lamp lamp) => Decision.Nothing.Cancel("dark");

        public static Decision Handle(Darken c, Lamp lamp) => Decision.Emit(new PutOut());
    }
}
