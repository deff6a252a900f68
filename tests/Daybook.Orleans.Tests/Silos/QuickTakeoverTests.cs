using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>The sessions of these silos never expire, so only a revocation frees the partitions of one that has failed.</summary>
[Soak]
public sealed class QuickTakeoverTests
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true)]
    public async Task Partitions_of_a_killed_or_frozen_silo_are_taken_while_its_session_lives(bool freezes)
    {
        await using var cluster = await SmallCluster.StartAsync();
        var staying = cluster.Start();
        await SmallCluster.OwnsAllAsync(staying);
        var failing = await cluster.AddAsync();
        using var client = await cluster.ConnectAsync();
        var payments = new Payments(client.Services.GetRequiredService<IDaybook>(), purses: 200);
        await payments.FillAsync(); // in all partitions
        using var over = new CancellationTokenSource();
        var paying = payments.MakeAsync(clients: 20, over.Token);

        await (freezes ? failing.PauseAsync() : failing.KillAsync());

        await SmallCluster.OwnsAllAsync(staying);
        if (freezes)
            failing.Resume();
        await over.CancelAsync();
        await paying.WaitAsync(3 * Wait.Limit);
        await payments.CheckAsync();
        await client.StopAsync();
    }
}
