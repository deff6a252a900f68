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
        local threads = {}
        stale = 0

        function setup(thread)
          thread:set("client", #threads)
          table.insert(threads, thread)
        end

        function init(args)
          accounts, groups = tonumber(args[1]), tonumber(args[2])
          math.randomseed(tonumber(args[3]) + client)
          prepare(unpack(args, 4))
        end

        function name(account)
          return groups > 0 and string.format("g%06d:%06d", account % groups, account) or string.format("account-%06d", account)
        end

        function transfer(from, to)
          local key = string.format("%08x-0000-4000-8000-%06x%06x", math.random(0x7fffffff), math.random(0xffffff), math.random(0xffffff))
          return wrk.format("POST", nil, { ["Content-Type"] = "application/json", ["Idempotency-Key"] = key },
            string.format('{"from":"%s","to":"%s","amount":1}', name(from), name(to)))
        end

        function done(summary, latency)
          for _, thread in ipairs(threads) do
            stale = stale + thread:get("stale")
          end
          local e = summary.errors
          print(string.format("%d %d %d %d %d %d", summary.requests, summary.duration, latency:percentile(50), latency:percentile(99),
            e.connect + e.read + e.write + e.status + e.timeout, stale))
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
          return transfer(from, partner(from))
        end
        """;

    /// <summary>wrk calls <c>request</c> once without sending the result, so only responses change what a client knows.</summary>
    private const string Queries = $$"""
        function prepare(clients, perQuery, file)
          own = math.floor(accounts / tonumber(clients))
          transfersPerQuery = tonumber(perQuery)
          sent = 0
          amounts = {}
          local account = 0
          for line in io.lines(file) do
            amounts[account] = tonumber(line)
            account = account + 1
          end
        end

        function request()
          if sent == transfersPerQuery then
            return wrk.format("GET", "{{TransferServer.ListRoute}}/" .. name(to))
          end
          local pick = math.random(own) - 1
          from = client * own + pick
          to = client * own + (pick + math.random(own - 1)) % own
          return transfer(from, to)
        end

        function response(status, headers, body)
          if sent == transfersPerQuery then
            stale = stale + (tonumber(body) == amounts[to] and 0 or 1)
            sent = 0
          else
            amounts[from] = amounts[from] - 1
            amounts[to] = amounts[to] + 1
            sent = sent + 1
          end
        end
        """;

    /// <exception cref="InvalidOperationException">A request failed.</exception>
    public static Task<WrkResult> TransferAsync(string url, BenchmarkArguments load, string folder) =>
        RunAsync(url, load, folder, Transfers, threads: 1, (load.Crossing ?? 0).ToString(CultureInfo.InvariantCulture));

    /// <summary>Each client has accounts of its own, and queries the receiver of its last transfer. A script cannot tell connections
    /// apart, so each client is a thread.</summary>
    /// <exception cref="InvalidOperationException">A request failed, or a query was stale.</exception>
    public static async Task<WrkResult> QueryAsync(
        string url, BenchmarkArguments load, string folder, int transfersPerQuery, long[] amounts)
    {
        var file = Path.Combine(folder, "amounts.txt");
        await File.WriteAllLinesAsync(file, amounts.Select(amount => amount.ToString(CultureInfo.InvariantCulture)));
        return await RunAsync(url, load, folder, Queries, load.InFlight!.Value, $"{load.InFlight}", $"{transfersPerQuery}", file);
    }

    private static async Task<WrkResult> RunAsync(
        string url, BenchmarkArguments load, string folder, string requests, int threads, params string[] settings)
    {
        await DebianTool.RequireAsync("wrk", "wrk");
        var script = Path.Combine(folder, "transfer.lua");
        await File.WriteAllLinesAsync(script, [Common, requests]);
        var output = (await Tool.RunAsync("wrk",
        [
            "--threads", $"{threads}", "--connections", $"{load.InFlight}", "--duration", $"{Math.Ceiling(load.Seconds)}s",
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
