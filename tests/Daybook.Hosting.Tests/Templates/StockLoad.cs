namespace Daybook.Hosting.Tests.Templates;

/// <summary>Clients that each add to an item of their own, one command after another. The version in each response shows that no earlier
/// command was lost or doubled.</summary>
internal sealed class StockLoad : IDisposable
{
    private const int Clients = 8;
    private const int CommandsPerStep = 20;

    private readonly Deployment _deployment;
    private readonly int[] _accepted = new int[Clients];
    private readonly Task[] _clients;
    private volatile bool _isStopped;

    public StockLoad(Deployment deployment)
    {
        _deployment = deployment;
        _clients = [.. Enumerable.Range(0, Clients).Select(RunAsync)];
    }

    /// <summary>Waits until every client has had more commands accepted, and throws if one has failed.</summary>
    public async Task ContinuesAsync()
    {
        var goals = _accepted.Select(count => count + CommandsPerStep).ToArray();
        await Wait.UntilAsync(
            () => _clients.Any(client => client.IsCompleted) || _accepted.Zip(goals).All(client => client.First >= client.Second),
            "every client had made progress");
        await Task.WhenAll(_clients.Where(client => client.IsCompleted));
    }

    /// <summary>Stops the clients, retries their first and last commands, and compares the items on every replica.</summary>
    public async Task StopAndVerifyAsync()
    {
        _isStopped = true;
        await Task.WhenAll(_clients);
        foreach (var (client, count) in _accepted.Index())
        {
            await AddAsync(client, 1);
            await AddAsync(client, count);
            foreach (var pod in _deployment.Ready)
                Assert.Equal($"{count}", (await pod.Client.GetAsync($"/daybook/aggregates/item/item-{client}")).Text("count"));
        }
    }

    public void Dispose() => _isStopped = true;

    private async Task RunAsync(int client)
    {
        for (var number = 1; !_isStopped; number++)
        {
            await AddAsync(client, number);
            Volatile.Write(ref _accepted[client], number);
        }
    }

    private async Task AddAsync(int client, int number)
    {
        var command = $$"""{"item":"item-{{client}}","count":1}""";
        var answer = await _deployment.PostAsync("/daybook/commands/Add", command, $"{client}-{number}");
        Assert.True(answer.Status == 200, $"Command {number} of client {client} got {answer.Status}: {answer.Body}");
        Assert.Equal($"{number}", answer.Text("version"));
    }
}
