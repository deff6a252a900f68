using System.Globalization;
using Daybook.Benchmarks;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Peers.Http;

/// <summary>What wrk has counted. Latencies are in microseconds.</summary>
internal sealed record WrkResult(double Requests, double Seconds, double P50, double P99);

/// <summary>Sends transfers between random accounts with wrk, each with a new random idempotency key. The script names
/// and groups the accounts as <see cref="Benchmarks.Scenarios.AccountGroups"/> does.</summary>
internal static class Wrk
{
    private const string Script = """
        function init(args)
          accounts, groups, crossing = tonumber(args[1]), tonumber(args[2]), tonumber(args[3])
          math.randomseed(tonumber(args[4]))
        end

        function name(account)
          return groups > 0 and string.format("g%06d:%06d", account % groups, account) or string.format("account-%06d", account)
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
          local key = string.format("%08x-0000-4000-8000-%06x%06x", math.random(0x7fffffff), math.random(0xffffff), math.random(0xffffff))
          return wrk.format("POST", nil, { ["Content-Type"] = "application/json", ["Idempotency-Key"] = key },
            string.format('{"from":"%s","to":"%s","amount":1}', name(from), name(partner(from))))
        end

        function done(summary, latency)
          local e = summary.errors
          print(string.format("%d %d %d %d %d", summary.requests, summary.duration, latency:percentile(50), latency:percentile(99),
            e.connect + e.read + e.write + e.status + e.timeout))
        end
        """;

    /// <exception cref="InvalidOperationException">A request failed.</exception>
    public static async Task<WrkResult> RunAsync(string url, BenchmarkArguments arguments, double seconds, string folder)
    {
        await DebianTool.RequireAsync("wrk", "wrk");
        var script = Path.Combine(folder, "transfer.lua");
        await File.WriteAllTextAsync(script, Script);
        var output = (await Tool.RunAsync("wrk",
        [
            "--threads", "1", "--connections", $"{arguments.InFlight}", "--duration", $"{Math.Ceiling(seconds)}s", "--timeout", "30s",
            "--script", script, url, "--", $"{arguments.Accounts}", $"{arguments.Groups}",
            (arguments.Crossing ?? 0).ToString(CultureInfo.InvariantCulture), $"{Random.Shared.Next()}",
        ])).Succeeded();
        return Array.ConvertAll(output.TrimEnd().Split('\n')[^1].Split(' '), text => double.Parse(text, CultureInfo.InvariantCulture))
            is [var requests and > 0, var duration, var p50, var p99, 0]
            ? new WrkResult(requests, duration / 1e6, p50, p99)
            : throw new InvalidOperationException($"Not all requests succeeded:\n{output}");
    }
}
