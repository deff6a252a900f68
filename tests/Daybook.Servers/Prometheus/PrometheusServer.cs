using System.Text.Json;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Prometheus;

/// <summary>A real Prometheus in a separate process, on a free loopback port, that collects the metrics of one application every
/// second.</summary>
public sealed class PrometheusServer : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FreePorts _ports = new();
    private readonly HttpClient _client;
    private readonly ServerProcess _process;

    private PrometheusServer(Uri application)
    {
        var address = $"127.0.0.1:{_ports.Take()}";
        _client = new HttpClient { BaseAddress = new Uri($"http://{address}") };
        File.WriteAllText(_folder["prometheus.yml"], $$"""
            global: { scrape_interval: 1s }
            scrape_configs: [{ job_name: application, static_configs: [{ targets: ['{{application.Authority}}'] }] }]
            """);
        _process = ServerProcess.Start(
            "prometheus", ["--config.file", _folder["prometheus.yml"], "--storage.tsdb.path", _folder["data"], "--web.listen-address",
                address], _folder.Path);
    }

    /// <summary>Starts it.</summary>
    /// <param name="application">Serves its metrics at <c>/metrics</c>.</param>
    /// <exception cref="MissingToolException">Prometheus is not on this machine and cannot be installed.</exception>
    public static async Task<PrometheusServer> StartAsync(Uri application)
    {
        await DebianTool.RequireAsync("prometheus", "prometheus");
        return new PrometheusServer(application);
    }

    /// <summary>The number of series that an expression has now; null while the server does not answer.</summary>
    /// <exception cref="InvalidOperationException">The expression is refused, or the server has ended.</exception>
    public async Task<int?> CountAsync(string expression) => (await QueryAsync(expression))?.Count;

    /// <summary>The labels and the current value of each series of an expression; null while the server does not answer.</summary>
    /// <exception cref="InvalidOperationException">The expression is refused, or the server has ended.</exception>
    public async Task<IReadOnlyList<(string Labels, string Value)>?> QueryAsync(string expression)
    {
        if (_process.HasExited)
            throw new InvalidOperationException($"Prometheus ended. Its log ends:\n{_process.OutputTail}");
        try
        {
            var answer = JsonDocument.Parse(
                await _client.GetStringAsync($"/api/v1/query?query={Uri.EscapeDataString(expression)}")).RootElement;
            return [.. answer.GetProperty("data").GetProperty("result").EnumerateArray()
                .Select(series => (series.GetProperty("metric").GetRawText(), series.GetProperty("value")[1].GetString()!))];
        }
        catch (HttpRequestException refused) when (refused.StatusCode == System.Net.HttpStatusCode.BadRequest)
        {
            throw new InvalidOperationException($"Prometheus refuses '{expression}'.", refused);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _client.Dispose();
        _ports.Dispose();
        _folder.Dispose();
    }
}
