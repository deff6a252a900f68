using Daybook.Servers;

namespace Daybook.Core.Tests.Timers;

public sealed class PreparedTimerTests
{
    [Fact]
    public async Task Scheduled_command_gets_its_prepared_value()
    {
        await using var book = await new DaybookBuilder().UseMemory()
            .AddHandlers(typeof(LeaseHandlers)).AddPreparation<Rents>().AddTimers().OpenAsync();

        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Sign("flat"), new CommandId(Guid.NewGuid())));

        await book.IdleAsync();
        Assert.Equal(7, (await book.ReadAsync<Lease>("flat")).State!.Paid);
    }

    public sealed record Sign(string Lease);

    public sealed record Charge(string Lease);

    public sealed record Rent(int Amount);

    [EventType("lease.signed")]
    public sealed record Signed;

    [EventType("lease.charged")]
    public sealed record Charged(int Amount);

    public sealed record Lease(int Paid)
    {
        public static Lease Create(Signed e) => new(0);

        public Lease Apply(Charged e) => new(Paid + e.Amount);
    }

    public sealed class Rents : IPrepare<Charge, Rent>
    {
        public ValueTask<Rent> PrepareAsync(Charge command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(new Rent(7));
    }

    public static class LeaseHandlers
    {
        public static Decision Handle(Sign command, Lease? lease, CommandContext context) =>
            Decision.Emit(new Signed()).Schedule(new Charge(command.Lease), context.Time, "rent");

        public static Decision Handle(Charge command, Lease lease, [Prepared] Rent rent) => Decision.Emit(new Charged(rent.Amount));
    }
}
