using Daybook.Benchmarks;

namespace Daybook.Peers.Http;

/// <summary>One system of <c>http-transfer</c>: its server, and the rounds that were measured on it.</summary>
internal sealed class LoadedSystem(string name, BenchmarkArguments arguments, string folder) : IAsyncDisposable
{
    private readonly RunningServer _server = new();
    private readonly BenchmarkArguments _oneClient = arguments with { InFlight = 1 };
    private readonly List<HttpRound> _rounds = [];
    private readonly List<HttpRound> _alone = [];

    public string Name => name;

    /// <summary>For how many seconds it was under load before the first round.</summary>
    public int WarmUp { get; private set; }

    public HttpRound Median => _rounds.OrderBy(round => round.PerSecond).ElementAt(_rounds.Count / 2);

    /// <summary>The requests a second of each round.</summary>
    public IEnumerable<double> Rates => _rounds.Select(round => round.PerSecond);

    /// <summary>The median round with one client; null for a system without lists.</summary>
    public HttpRound? Alone => _alone.OrderBy(round => round.Load.P50).ElementAtOrDefault(_alone.Count / 2);

    public async Task StartAsync()
    {
        await _server.StartAsync(name, arguments, Path.Combine(folder, "book"));
        WarmUp += await HttpRound.WarmUpAsync(arguments, RoundAsync);
        if (HttpSystem.HasLists(name))
            WarmUp += await HttpRound.WarmUpAsync(_oneClient, RoundAsync);
    }

    public async Task MeasureAsync()
    {
        _rounds.Add(await RoundAsync(arguments));
        if (HttpSystem.HasLists(name))
            _alone.Add(await RoundAsync(_oneClient));
        await _server.IdleAsync();
    }

    /// <returns>Null for a system without lists.</returns>
    public async Task<ListCheck?> CheckListsAsync() =>
        HttpSystem.HasLists(name) ? await ListCheck.RunAsync(_server.Url, arguments, RoundAsync(arguments)) : null;

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task<HttpRound> RoundAsync(BenchmarkArguments load) => new(
        await _server.ReadAsync(roundBegins: true), await Wrk.TransferAsync(_server.Url, load, folder), await _server.ReadAsync());
}
