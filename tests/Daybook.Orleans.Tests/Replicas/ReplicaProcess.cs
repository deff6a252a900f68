using System.Globalization;
using Daybook.Orleans.Silo;
using Daybook.Servers.Processes;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>A <see cref="Replica"/> in a separate process.</summary>
internal sealed class ReplicaProcess(ServerProcess process) : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    public ServerProcess Process => process;

    public static Task<ReplicaProcess> StartAsync(string postgres, bool spreads) => StartAsync(postgres, spreads ? "spread" : "one");

    /// <inheritdoc cref="Replica.RunAsync"/>
    public static async Task<ReplicaProcess> StartAsync(string postgres, string kind)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "Daybook.Orleans.Silo.dll");
        var replica = new ReplicaProcess(ServerProcess.Start("dotnet", [program, "replica", postgres, kind]));
        try
        {
            await replica.ReadAsync("started");
            return replica;
        }
        catch
        {
            await replica.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the replica's clients, and waits for their first successes.</summary>
    public async Task WorkAsync()
    {
        await OrderAsync("work");
        await ProgressAsync();
    }

    /// <summary>Waits until more rounds of commands have succeeded than can have been in flight. Fails if a command has failed.</summary>
    public async Task ProgressAsync()
    {
        var before = await OrderAsync("filled");
        await Wait.UntilAsync(async () => await OrderAsync("filled") > before + 20, "commands succeed", s_patience);
    }

    /// <summary>Stops the replica's clients. Fails if a command has failed.</summary>
    /// <returns>How many coins they have added.</returns>
    public Task<int> RestAsync() => OrderAsync("rest");

    /// <summary>The coins in all purses.</summary>
    public Task<int> CoinsAsync() => OrderAsync("coins");

    /// <summary>Whether its health check reports no missing connection.</summary>
    public async Task<bool> IsConnectedAsync() => await OrderAsync("connected") == 1;

    public Task OwnsAsync(int partitions) =>
        Wait.UntilAsync(async () => await OrderAsync("owned") == partitions, $"the replica owns {partitions} partitions", s_patience);

    public async Task<int> ExitAsync()
    {
        using var limit = new CancellationTokenSource(s_patience);
        return await process.WaitForExitAsync(limit.Token);
    }

    public ValueTask DisposeAsync() => process.DisposeAsync();

    private async Task<int> OrderAsync(string order)
    {
        await process.WriteLineAsync(order);
        var result = (await ReadAsync($"{order}: "))[(order.Length + 2)..];
        Assert.True(int.TryParse(result, CultureInfo.InvariantCulture, out var number), $"{result}\n{process.OutputTail}");
        return number;
    }

    private async Task<string> ReadAsync(string start)
    {
        using var limit = new CancellationTokenSource(s_patience);
        try
        {
            return await process.ReadLineAsync(start, limit.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"The replica has not printed '{start}'. It wrote:\n{process.OutputTail}", e);
        }
    }
}
