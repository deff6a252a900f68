using Daybook.ZooKeeper.Recipes;

namespace Daybook.ZooKeeper.Tests.Recipes;

public sealed class SessionWorkTests
{
    [Fact]
    public async Task Cancelled_token_ends_a_wait_whose_condition_holds_already()
    {
        await using var sessions = new SessionKeeper(new ZooKeeperOptions("127.0.0.1:1"));
        await using var work = new SessionWork(sessions, (_, _) => Task.CompletedTask); // never begun, so nothing connects

        Assert.True(await work.WaitForAsync(() => true, CancellationToken.None));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => work.WaitForAsync(() => true, new CancellationToken(canceled: true)));
    }
}
