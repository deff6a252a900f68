using System.Diagnostics;
using Daybook.Orleans.Silo;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>A silo is killed while partitions move to it, each of which has come to another step.</summary>
[Soak]
public sealed class KilledSuccessorTests(ITestOutputHelper output)
{
    private const int Fillers = 64;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    [SkippableFact(typeof(MissingToolException))]
    public async Task O1_O3_O6_kill_of_the_next_owner_after_any_step_of_a_move_loses_and_doubles_nothing()
    {
        await using var cluster = await SmallCluster.StartAsync();
        var owner = cluster.Start();
        await SmallCluster.OwnsAllAsync(owner);
        using var client = await cluster.ConnectAsync();
        var book = client.Services.GetRequiredService<IDaybook>();
        var payments = new Payments(book, purses: 200);
        await payments.FillAsync(); // in all partitions
        using var over = new CancellationTokenSource();
        var paying = payments.MakeAsync(clients: 40, over.Token);
        var filling = Task.WhenAll(Enumerable.Range(0, Fillers).Select(purse => FillAsync(book, purse, over.Token)));

        var next = cluster.Start(
            start: (program, args) => ServerProcess.Start("env", [$"{HaltingCoordinator.Setting}=1", program, .. args]));
        await HaltedAfterEachStepAsync(next);
        var killed = Stopwatch.GetTimestamp();
        await cluster.KillAsync(next);
        await SmallCluster.OwnsAllAsync(owner);
        output.WriteLine($"All partitions had an owner {Stopwatch.GetElapsedTime(killed).TotalSeconds:F1} s after the kill.");
        await over.CancelAsync();
        await paying.WaitAsync(s_patience);
        await payments.CheckAsync();
        var filled = await filling.WaitAsync(s_patience);
        for (var purse = 0; purse < Fillers; purse++)
            Assert.Equal(filled[purse], (await book.ReadAsync<Purse>($"own{purse}")).State!.Coins);
        await client.StopAsync();
    }

    /// <summary>Fills one purse only: payments soon all wait for partitions that have stopped, and those that have arrived would be
    /// idle when they are killed.</summary>
    /// <returns>How often.</returns>
    private static async Task<int> FillAsync(IDaybook book, int purse, CancellationToken over)
    {
        var filled = 0;
        for (; !over.IsCancellationRequested; filled++)
            Assert.IsType<Outcome.Accepted>(
                await book.SettleAsync(new Fill($"own{purse}", 1), CommandId.From($"filler {purse}", $"{filled}")));
        return filled;
    }

    /// <summary>This includes the silo's start, which competes with all clients for the CPU.</summary>
    private async Task HaltedAfterEachStepAsync(ServerProcess silo)
    {
        using var limit = new CancellationTokenSource(5 * s_patience);
        var halted = new HashSet<string>();
        try
        {
            while (halted.Count < Enum.GetValues<MoveStep>().Length)
                halted.Add(await silo.ReadLineAsync("halted ", limit.Token));
        }
        finally
        {
            output.WriteLine(silo.OutputTail);
        }
    }
}
