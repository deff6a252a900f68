using Daybook.Testing.Clusters;

namespace Daybook.Core.Tests.Timers;

/// <summary>Timers on clusters whose processes crash, pause and lose their leases, with clocks that differ by up to ten minutes.</summary>
[Slow]
public sealed class OwnerChangeTests
{
    private const int Clients = 6;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void J5_each_scheduled_command_has_one_effect_through_changes_of_the_owner(bool isSpread) => SimulatedCluster.Explore(
        Tier.Size(5, soak: 40), book => book.AddHandlers(typeof(SeatHandlers)).AddTimers(), async cluster =>
        {
            var later = cluster.Time.GetUtcNow() + TimeSpan.FromMinutes(25);
            await cluster.RunClientsAsync(Clients, async client =>
            {
                await cluster.SendAsync(new Hold($"a{client}", "ann", DateTimeOffset.UnixEpoch));
                await cluster.SendAsync(new HoldTwo($"b{client}", $"c{client}", "bob"));
                await cluster.SendAsync(new Hold($"d{client}", "eve", later));
                await cluster.SendAsync(new Buy($"d{client}"));
            });
            await cluster.RestAsync();
            await Task.Delay(TimeSpan.FromMinutes(36), cluster.Time); // clocks differ by up to ten minutes from this one
            Assert.Equal("", await ReleasedOtherThanOnceAsync(await cluster.RestAsync()));
        }, new ClusterSettings { IsSpread = isSpread, Limit = TimeSpan.FromHours(1) });

    private static async Task<string> ReleasedOtherThanOnceAsync(Book book)
    {
        var wrong = new List<string>();
        for (var client = 1; client <= Clients; client++)
        {
            foreach (var seat in "abcd")
            {
                var events = new List<string>();
                await foreach (var recorded in book.Streams.ReadAsync(new StreamId($"seat/{seat}{client}")))
                    events.Add(recorded.Type);
                if (events.Count > 0 && events.Count(type => type == "hall.released") != (seat == 'd' ? 0 : 1))
                    wrong.Add($"{seat}{client}: {string.Join(' ', events)}");
            }
        }
        return string.Join(", ", wrong);
    }
}
