using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Silos on machines whose dates are wrong.</summary>
[Soak]
public sealed class WrongClockTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task T12_silos_whose_clocks_are_hours_apart_share_a_book_and_take_none_of_each_other_for_dead()
    {
        await WrongClock.RequireAsync();
        await using var cluster = await SmallCluster.StartAsync();
        var right = await cluster.AddAsync();
        using var client = await cluster.ConnectAsync();
        var fillings = new Fillings(client.Services.GetRequiredService<IDaybook>());
        fillings.Start();

        var ahead = await cluster.AddAsync(start: (program, args) => WrongClock.Start(TimeSpan.FromHours(1), program, args));
        var behind = await cluster.AddAsync(start: (program, args) => WrongClock.Start(TimeSpan.FromHours(-1), program, args));
        await fillings.GoOnAsync();
        await fillings.CheckAsync();
        Assert.DoesNotContain(new[] { right, ahead, behind }, silo => silo.HasExited);
        await client.StopAsync();
    }
}
