namespace Bank.Tests.Clusters;

/// <summary>Reads the trial balance of a cluster again and again.</summary>
internal sealed class TrialBalanceWatch : IAsyncDisposable
{
    private readonly ApiClient _client;
    private readonly Task _watching;
    private readonly HashSet<string> _differences = [];
    private volatile bool _isOver;
    private int _answers;

    public TrialBalanceWatch(Uri dashboard)
    {
        _client = new ApiClient(new Uri(dashboard, "/"));
        _watching = WatchAsync();
    }

    public async Task ExpectZeroThroughoutAsync()
    {
        await Wait.UntilAsync(() => _watching.IsCompleted || Volatile.Read(ref _answers) >= 100, "the trial balance was read 100 times");
        _isOver = true;
        await _watching;
        Assert.Equal(["0"], _differences);
    }

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _client.Dispose();
    }

    private async Task WatchAsync()
    {
        for (; !_isOver; await Task.Delay(20))
        {
            var lines = (await _client.GetAsync("trial-balance")).Body.EnumerateArray();
            _differences.UnionWith(lines.Select(line => line.GetProperty("difference").GetString()!));
            Interlocked.Increment(ref _answers);
        }
    }
}
