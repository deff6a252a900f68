using Daybook.Projections;

namespace Daybook.Core.Tests.Projections;

// The domain of the tests of lost commits and deleted events: pots, and read models of their sums.
[EventType("test.pot-filled")]
public sealed record PotFilled(int Amount);

public sealed record FillPot(string Pot, int Amount);

public sealed record FillPotLater(string Pot, int Amount, TimeSpan After);

public sealed record Pot(int Amount)
{
    public static Pot Create(PotFilled e) => new(e.Amount);

    public Pot Apply(PotFilled e) => new(Amount + e.Amount);
}

public static class PotHandlers
{
    public static Decision Handle(FillPot c, Pot? pot) => Decision.Emit(new PotFilled(c.Amount));

    public static Decision Handle(FillPotLater c, Pot pot, CommandContext context) =>
        Decision.Nothing.Schedule(new FillPot(c.Pot, c.Amount), context.Time + c.After, "later");
}

public sealed record PotSum(int Amount);

[Projection(Name)]
public class PotSums : IDocumentProjection<PotSum>
{
    public const string Name = "pots";
    public const int Poison = 666;

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is PotFilled ? [projected.Recorded.Stream.Value] : [];

    public PotSum? Apply(string key, PotSum? document, ProjectedEvent projected) => projected.Body is PotFilled { Amount: not Poison } e
        ? new((document?.Amount ?? 0) + e.Amount)
        : throw new InvalidOperationException("This pot is cursed.");
}

[Projection(Name, Version = 2)]
public sealed class LaterPotSums : PotSums;

internal static class PotBook
{
    public static async Task<Position> FillAsync(this Book book, string pot, int amount) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new FillPot(pot, amount), new CommandId(Guid.NewGuid()))).Position;

    public static Task ProjectedAsync(this Book book, Position position) =>
        book.Projections.WaitForAsync(PotSums.Name, position, Runs.Limit).AsTask();

    public static async Task<int?> SumAsync(this Book book, string pot) => (await book.ReadModel<PotSum>().GetAsync($"pot/{pot}"))?.Amount;

    public static async Task<int?> StaleSumAsync(this Book book, string pot) =>
        (await book.ReadModel<PotSum>().AllowStale().GetAsync($"pot/{pot}"))?.Amount;
}

[Projection(Name, Order = ProjectionOrder.ByPartition)]
public sealed class PotSumsByPartition : PotSums;
