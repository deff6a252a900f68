using System.Globalization;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Peers.Http;

/// <summary>What wrk has counted. Latencies are in microseconds.</summary>
internal sealed record WrkResult(double Requests, double Seconds, double P50, double P99);

/// <summary>Sends transfers between random accounts with wrk, each with a new random idempotency key.</summary>
internal static class Wrk
{
    private const string Script = """
        function init(args)
          accounts = tonumber(args[1])
          math.randomseed(tonumber(args[2]))
        end

        function request()
          local from = math.random(accounts) - 1
          local to = (from + math.random(accounts - 1)) % accounts
          local key = string.format("%08x-0000-4000-8000-%06x%06x", math.random(0x7fffffff), math.random(0xffffff), math.random(0xffffff))
          return wrk.format("POST", nil, { ["Content-Type"] = "application/json", ["Idempotency-Key"] = key },
            string.format('{"from":"account-%06d","to":"account-%06d","amount":1}', from, to))
        end

        function done(summary, latency)
          local e = summary.errors
          print(string.format("%d %d %d %d %d", summary.requests, summary.duration, latency:percentile(50), latency:percentile(99),
            e.connect + e.read + e.write + e.status + e.timeout))
        end
        """;

    /// <exception cref="InvalidOperationException">A request failed.</exception>
    public static async Task<WrkResult> RunAsync(string url, int clients, double seconds, int accounts, string folder)
    {
        await DebianTool.RequireAsync("wrk", "wrk");
        var script = Path.Combine(folder, "transfer.lua");
        await File.WriteAllTextAsync(script, Script);
        var output = (await Tool.RunAsync("wrk",
        [
            "--threads", "1", "--connections", $"{clients}", "--duration", $"{Math.Ceiling(seconds)}s", "--timeout", "30s",
            "--script", script, url, "--", $"{accounts}", $"{Random.Shared.Next()}",
        ])).Succeeded();
        return Array.ConvertAll(output.TrimEnd().Split('\n')[^1].Split(' '), text => double.Parse(text, CultureInfo.InvariantCulture))
            is [var requests and > 0, var duration, var p50, var p99, 0]
            ? new WrkResult(requests, duration / 1e6, p50, p99)
            : throw new InvalidOperationException($"Not all requests succeeded:\n{output}");
    }
}
