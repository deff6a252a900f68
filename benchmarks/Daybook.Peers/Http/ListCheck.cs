using System.Net.Http.Json;
using Daybook.AspNetCore;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Peers.Http;

/// <summary>Lists both accounts of a transfer as soon as it is acknowledged, over HTTP. Nobody else uses its accounts, so it knows what
/// each list must show.</summary>
internal sealed class ListCheck
{
    /// <summary>How many accounts it needs beyond those of the load.</summary>
    public const int Accounts = 16;

    private int _lists;
    private int _stale;

    public int Lists => _lists;

    /// <summary>The lists that lacked the transfer, or one side of it.</summary>
    public int Stale => _stale;

    /// <summary>Runs one client for each pair of accounts, until the load ends.</summary>
    public static async Task<ListCheck> RunAsync(string url, BenchmarkArguments arguments, Task load)
    {
        var check = new ListCheck();
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var pairs = BenchmarkBook.AccountNames(arguments.Accounts + Accounts, arguments.Groups).Skip(arguments.Accounts).Chunk(2);
        await Task.WhenAll([load, .. pairs.Select(pair => check.RepeatAsync(http, new Transfer(pair[0], pair[1], 1), load))]);
        return check;
    }

    private async Task RepeatAsync(HttpClient http, Transfer transfer, Task load)
    {
        var list = $"{TransferServer.ListRoute}?from={transfer.From}&to={transfer.To}";
        var first = (await http.GetFromJsonAsync<long[]>(list))!;
        for (var moved = transfer.Amount; !load.IsCompleted; moved += transfer.Amount)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, TransferServer.Route)
            {
                Content = JsonContent.Create(new { transfer.From, transfer.To, transfer.Amount }),
                Headers = { { CommandHeaders.IdempotencyKey, Guid.NewGuid().ToString() } },
            };
            using var response = await http.SendAsync(request);
            response.EnsureSuccessStatusCode();
            var shown = (await http.GetFromJsonAsync<long[]>(list))!;
            Interlocked.Increment(ref _lists);
            if (shown[0] != first[0] - moved || shown[1] != first[1] + moved)
                Interlocked.Increment(ref _stale);
        }
    }
}
