using System.Globalization;
using Daybook.Benchmarks;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Peers.Http;

/// <summary>What wrk has counted. Latencies are in microseconds.</summary>
internal sealed record WrkResult(double Requests, double Seconds, double P50, double P99);

/// <summary>Sends transfers between random accounts with wrk, each with a new random idempotency key. The scripts name
/// and group the accounts as <see cref="Benchmarks.Scenarios.AccountGroups"/> does.</summary>
internal static class Wrk
{
    private const string Common = """
        local only
        stale = 0

        function setup(thread)
          only = thread
        end

        function init(args)
          accounts, groups = tonumber(args[1]), tonumber(args[2])
          math.randomseed(tonumber(args[3]))
          prepare(unpack(args, 4))
        end

        function name(account)
          return groups > 0 and string.format("g%06d:%06d", account % groups, account) or string.format("account-%06d", account)
        end

        function transfer(from, to, client)
          local key = string.format(
            "%08x-%04x-4000-8000-%06x%06x", math.random(0x7fffffff), client, math.random(0xffffff), math.random(0xffffff))
          return wrk.format("POST", nil, { ["Content-Type"] = "application/json", ["Idempotency-Key"] = key },
            string.format('{"from":"%s","to":"%s","amount":1}', name(from), name(to)))
        end

        function done(summary, latency)
          local e = summary.errors
          print(string.format("%d %d %d %d %d %d", summary.requests, summary.duration, latency:percentile(50), latency:percentile(99),
            e.connect + e.read + e.write + e.status + e.timeout, only:get("stale")))
        end
        """;

    private const string Transfers = """
        function prepare(share)
          crossing = tonumber(share)
        end

        function partner(from)
          if groups == 0 then
            return (from + math.random(accounts - 1)) % accounts
          end
          local group = from % groups
          if math.random() < crossing then
            local to
            repeat to = math.random(accounts) - 1 until to % groups ~= group
            return to
          end
          local size = math.ceil((accounts - group) / groups)
          return group + (math.floor(from / groups) + math.random(size - 1)) % size * groups
        end

        function request()
          local from = math.random(accounts) - 1
          return transfer(from, partner(from), 0)
        end
        """;

    /// <summary>A script cannot tell connections apart. So each response names its client, by the key or the account, and the next free
    /// connection sends that client's next request. wrk calls <c>request</c> once without sending the result.</summary>
    private const string Queries = $$"""
        local clients, ready, amounts = {}, {}, {}

        function prepare(count, perQuery, file)
          own = math.floor(accounts / tonumber(count))
          transfersPerQuery = tonumber(perQuery)
          for number = 0, tonumber(count) - 1 do
            clients[number] = { number = number, sent = 0 }
            table.insert(ready, clients[number])
          end
          table.insert(ready, clients[0])
          local account = 0
          for line in io.lines(file) do
            amounts[account] = tonumber(line)
            account = account + 1
          end
        end

        function request()
          local client = table.remove(ready)
          if client.sent == transfersPerQuery then
            return wrk.format("GET", "{{TransferServer.ListRoute}}/" .. name(client.to))
          end
          local pick = math.random(own) - 1
          client.from = client.number * own + pick
          client.to = client.number * own + (pick + math.random(own - 1)) % own
          return transfer(client.from, client.to, client.number)
        end

        function response(status, headers, body)
          local account, amount = body:match('(%d+)","amount":(%-?%d+)')
          local number = account and math.floor(tonumber(account) / own) or tonumber(body:match("(%x+)%-4000%-8000") or "0", 16)
          local client = clients[number]
          if account then
            stale = stale + (tonumber(amount) == amounts[client.to] and 0 or 1)
            client.sent = 0
          else
            amounts[client.from] = amounts[client.from] - 1
            amounts[client.to] = amounts[client.to] + 1
            client.sent = client.sent + 1
          end
          table.insert(ready, client)
        end
        """;

    /// <exception cref="InvalidOperationException">A request failed.</exception>
    public static Task<WrkResult> TransferAsync(string url, BenchmarkArguments load, string folder) =>
        RunAsync(url, load, folder, Transfers, (load.Crossing ?? 0).ToString(CultureInfo.InvariantCulture));

    /// <summary>Each client has accounts of its own, and queries the receiver of its last transfer.</summary>
    /// <exception cref="InvalidOperationException">A request failed, or a query was stale.</exception>
    public static async Task<WrkResult> QueryAsync(
        string url, BenchmarkArguments load, string folder, int transfersPerQuery, long[] amounts)
    {
        var file = Path.Combine(folder, "amounts.txt");
        await File.WriteAllLinesAsync(file, amounts.Select(amount => amount.ToString(CultureInfo.InvariantCulture)));
        return await RunAsync(url, load, folder, Queries, $"{load.InFlight}", $"{transfersPerQuery}", file);
    }

    private static async Task<WrkResult> RunAsync(
        string url, BenchmarkArguments load, string folder, string requests, params string[] settings)
    {
        await DebianTool.RequireAsync("wrk", "wrk");
        var script = Path.Combine(folder, "transfer.lua");
        await File.WriteAllLinesAsync(script, [Common, requests]);
        var output = (await Tool.RunAsync("wrk",
        [
            "--threads", "1", "--connections", $"{load.InFlight}", "--duration", $"{Math.Ceiling(load.Seconds)}s",
            "--timeout", "30s", "--script", script, url, "--", $"{load.Accounts}", $"{load.Groups}", $"{Random.Shared.Next()}", .. settings,
        ])).Succeeded();
        return Array.ConvertAll(output.TrimEnd().Split('\n')[^1].Split(' '), text => double.Parse(text, CultureInfo.InvariantCulture))
            switch
        {
            [var sent and > 0, var duration, var p50, var p99, 0, 0] => new WrkResult(sent, duration / 1e6, p50, p99),
            [.., 0, > 0 and var stale] => throw new InvalidOperationException($"{stale} queries lacked their client's last transfer."),
            _ => throw new InvalidOperationException($"Not all requests succeeded:\n{output}"),
        };
    }
}
