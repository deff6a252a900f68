using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Replicas as processes, whose database fails over to its synchronous standby. Their clients never retry.</summary>
[Soak]
public sealed class DatabaseFailoverTests
{
    private const int Partitions = 8;

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true)]
    public async Task F4_failover_and_a_takeover_on_the_new_primary_lose_and_double_no_command(bool spreads)
    {
        await using var primary = await PostgresServer.StartAsync();
        await using var standby = await primary.StartStandbyAsync(synchronous: true);
        var database = primary.ConnectionStringWith(standby);
        await using var owner = await ReplicaProcess.StartAsync(database, spreads);
        await owner.OwnsAsync(Partitions);
        await using var other = await ReplicaProcess.StartAsync(database, spreads);
        await other.OwnsAsync(spreads ? Partitions / 2 : 0);
        await Task.WhenAll(owner.WorkAsync(), other.WorkAsync());

        await primary.KillAsync();
        await standby.PromoteAsync();

        await Task.WhenAll(owner.ProgressAsync(), other.ProgressAsync());
        var coins = await owner.RestAsync();
        await owner.Process.PauseAsync();
        await other.OwnsAsync(Partitions);
        await other.ProgressAsync();
        Assert.Equal(coins + await other.RestAsync(), await other.CoinsAsync());
    }
}
