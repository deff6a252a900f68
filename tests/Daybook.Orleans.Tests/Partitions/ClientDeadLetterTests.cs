using Daybook.Orleans.Silo;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A client, which has no access to the stores, operates on the dead letters of all silos.</summary>
public sealed class ClientDeadLetterTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Client_lists_replays_and_drops_the_letters_of_every_partition()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2,
            book => book.AddReaction<Audit>().UseProjectionSink(_ => new(new MemoryProjections())));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var client = await cluster.ConnectAsync();
        var (book, letters) = (client.Services.GetRequiredService<IDaybook>(), client.Services.GetRequiredService<IDeadLetters>());
        foreach (var purse in Enumerable.Range(0, 1000).Select(number => $"p{number}").DistinctBy(MemoryCluster.PartitionOf))
        {
            var filled = (Outcome.Accepted)await book.SendAsync(new Fill(purse, 13), CommandId.From("letters", purse));
            await client.Services.GetRequiredService<IProjections>().WaitForAsync("reaction:audit", filled.Position);
        }

        var all = await letters.ListAsync("audit");

        Assert.Equal(MemoryCluster.Map.Count, all.Count);
        foreach (var letter in all.Skip(1))
            Assert.True((await letters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version)).Succeeded);
        Assert.Equal([all[0]], await letters.ListAsync());
        Assert.True(await letters.DropAsync(all[0].Reaction, all[0].Stream, all[0].Version));
    }

    [Reaction("audit")]
    public sealed class Audit : IReaction
    {
        public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed { By: 13 };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            context.Attempt == 1 ? throw new InvalidOperationException("The auditor is away.") : default;
    }
}
