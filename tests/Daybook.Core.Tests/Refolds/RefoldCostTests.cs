using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Testing;

namespace Daybook.Core.Tests.Refolds;

/// <summary>Removals that are ordered together share their refolds.</summary>
public sealed class RefoldCostTests
{
    private const int Buyers = 30;

    [Fact]
    public async Task Many_erasures_at_once_apply_the_events_again_only_a_few_times()
    {
        await using var book = await new MarketBook { Partitions = 2 }.OpenWithAsync(builder => builder.AddProjection<Counted, Mentions>());
        for (var number = 0; number < Buyers; number++)
            await book.Send(new Sell($"{number}", $"b{number}", $"b{number}@example.org", "fish", "note", 1));
        await book.WaitUntilSettledAsync();

        await Task.WhenAll(Enumerable.Range(0, Buyers).Select(number => book.PersonalData.ForgetAsync(new($"buyer/b{number}")).AsTask()));

        Assert.Equal(new Mentions(Buyers), Assert.Single(await book.ReadModel<Mentions>().QueryAsync().ToListAsync()).Value);
        Assert.InRange((Counted.Applied / Buyers) - 1, 1, Buyers / 5);
    }

    [Projection("counted")]
    public sealed class Counted : IDocumentProjection<Mentions>
    {
        private static int s_applied;

        public static int Applied => Volatile.Read(ref s_applied);

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold sold ? [sold.Email ?? "nobody"] : [];

        public Mentions? Apply(string key, Mentions? document, ProjectedEvent projected)
        {
            Interlocked.Increment(ref s_applied);
            return new((document?.Count ?? 0) + 1);
        }
    }
}
