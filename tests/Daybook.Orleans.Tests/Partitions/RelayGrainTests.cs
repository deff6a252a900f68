using System.Collections.Concurrent;
using Daybook.Orleans.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class RelayGrainTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Relay_lists_the_partitions_of_its_gateway_and_passes_on_requests_for_the_others()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var grains = (await cluster.ConnectAsync(through: 1)).Services.GetRequiredService<IGrainFactory>();
        var (relay, answers) = (grains.GetGrain<IRelayGrain>(7), new Answers());
        var owned = MemoryCluster.StatusOf(cluster.Silos[1]).Where(status => status.IsOwned).Select(status => status.Partition.Value);
        var asker = grains.CreateObjectReference<IAnswers>(answers);

        await Wait.UntilAsync(async () => (await relay.OwnedAsync()).Order().SequenceEqual(owned), "the relay lists its partitions");
        await Wait.UntilAsync(
            async () =>
            {
                await relay.DeliverAsync(asker, [.. Enumerable.Range(0, 8).Select(i => new AddressedLetter(i, new Letter(i + 1, [0])))]);
                return answers.Numbers.Count == 8;
            },
            "each partition has responded");

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8], answers.Numbers.Keys.Order());
    }

    private sealed class Answers : IAnswers
    {
        public ConcurrentDictionary<long, bool> Numbers { get; } = new();

        public Task AnswerAsync(Letter[] answers)
        {
            Array.ForEach(answers, answer => Numbers[answer.Number] = true);
            return Task.CompletedTask;
        }
    }
}
