using Daybook.Servers.Debian;
using Daybook.ZooKeeper.Coordination;
using Daybook.ZooKeeper.Tests.Client;
using Daybook.ZooKeeper.Tests.Recipes;

namespace Daybook.ZooKeeper.Tests.Coordination;

/// <summary>Each offloaded ledger has a record, so their names outgrow the largest request that a server takes.</summary>
[Collection(RecipeCollection.Name)]
[Integration]
public sealed class LongListingTests(RecipeServer shared)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Listing_larger_than_a_request_is_returned()
    {
        var (server, root) = (await shared.StartedAsync(), RecipeServer.NewRoot());
        var options = Clients.Options(server.ConnectString);
        await using var coordinator = await ZooKeeperCoordinator.OpenAsync(options, root);
        await coordinator.CreateAsync("many/first", default);
        await using var client = await ZooKeeperClient.ConnectAsync(options);
        foreach (var some in Enumerable.Range(0, 6000).Chunk(1000))
            await client.MultiAsync([.. some.Select(i => new ZooKeeperOperation.Create($"{root}/records/many/{i:D190}"))]);
        Assert.Equal(6001, (await coordinator.ListAsync("many")).Count);
    }
}
