using Daybook.Servers.Debian;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.ZooKeeper.Tests.Recipes;

/// <summary>The steps of taking a lease, called one after the other on one session: nothing races, and nothing waits for a time.</summary>
[Collection(RecipeCollection.Name)]
[Integration]
public sealed class LeaseStepTests(RecipeServer shared)
{
    private readonly string _root = RecipeServer.NewRoot();

    [SkippableFact(typeof(MissingToolException))]
    public async Task F6_place_has_a_node_for_each_kind_of_client_and_outlives_another_attempt_of_its_session()
    {
        await using var sessions = await ConnectAsync();
        var (client, attempt) = (await sessions.GetAsync(), Guid.NewGuid());
        LeaseQueue staying = new(client, _root, attempt), leaving = new(client, _root, Guid.NewGuid());
        Assert.Empty(await staying.FindOwnAsync(default));
        await staying.EnterAsync(default, default);
        await leaving.EnterAsync(default, default);

        await leaving.LeaveAsync();

        Assert.Equal([$"lease-{attempt:n}-latch-", $"lease-{attempt:n}-__lock__", $"lease-{attempt:n}-lock-"],
            LeaseQueue.InOrder((await client.ChildrenAsync(_root)).Names).Select(name => name[..^10]));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Place_that_lost_a_node_is_not_first_and_raises_no_epoch()
    {
        await using var sessions = await ConnectAsync();
        var (client, attempt) = (await sessions.GetAsync(), Guid.NewGuid());
        var (line, counter) = (new LeaseQueue(client, $"{_root}/line", attempt), new EpochCounter(client, $"{_root}/epoch"));
        var nodes = await line.EnterAsync(default, default);

        await client.DeleteAsync(nodes[^1]);

        Assert.False(await line.WaitAsync(nodes, default));
        Assert.False(await line.WaitAsync(await line.FindOwnAsync(default), default));
        Assert.Null(await counter.RaiseAsync(nodes[^1], attempt, default, counter.ReadAsync(default), default));
        Assert.Null(await counter.ReadAsync(default));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task C2_each_attempt_raises_the_epoch_once_also_from_an_outdated_reading()
    {
        await using var sessions = await ConnectAsync();
        var counter = new EpochCounter(await sessions.GetAsync(), $"{_root}/epoch");
        for (var version = 0; version < 3; version++)
        {
            var (attempt, reading) = (Guid.NewGuid(), counter.ReadAsync(default));
            var expected = new RaisedEpoch(new Epoch(version + 1), version);
            Assert.Equal(expected, await counter.RaiseAsync("/", attempt, default, reading, default));
            Assert.Equal(expected, await counter.RaiseAsync("/", attempt, default, reading, default));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Lease_that_nobody_ever_asked_for_has_no_holder()
    {
        await using var sessions = await ConnectAsync();
        Assert.Null(await new ZooKeeperLeases(sessions, _root).HolderAsync(await sessions.GetAsync(), "partitions/7", default));
    }

    private async Task<SessionKeeper> ConnectAsync() => new(new ZooKeeperOptions((await shared.StartedAsync()).ConnectString)
    {
        SessionTimeout = TimeSpan.FromMinutes(1),
        ConnectTimeout = TimeSpan.FromMinutes(1),
    });
}
