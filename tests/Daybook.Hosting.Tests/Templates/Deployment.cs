using System.Diagnostics;
using System.Net.Sockets;

namespace Daybook.Hosting.Tests.Templates;

/// <summary>Replicas on one database behind a load balancer, which sends requests to the ready ones in turn.</summary>
/// <param name="image">What a replica runs, unless it is given another image.</param>
/// <param name="connectionString">The database.</param>
/// <param name="settings">Environment variables of every replica, as <c>NAME=value</c>.</param>
internal sealed class Deployment(PublishedImage image, string connectionString, params string[] settings) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Pod, int> _inFlight = [];
    private readonly List<Pod> _ready = [];
    private int _turn;

    /// <summary>The replicas that get requests, oldest first.</summary>
    public Pod[] Ready => Locked(_ready.ToArray);

    /// <summary>The last lines of each replica that was started, for the message of a failure.</summary>
    public string Output => string.Concat(Locked(() => _inFlight.Keys.ToArray())
        .Select(pod => $"\n\nThe replica at {pod.Client.Http.BaseAddress} wrote:\n{pod.Process.OutputTail}"));

    public Task<Pod> AddAsync(PublishedImage? other = null, params string[] more) => AdmitAsync(Start(other, more));

    /// <summary>Starts a replica that gets no requests yet.</summary>
    public Pod Start(PublishedImage? other = null, params string[] more)
    {
        var pod = new Pod(other ?? image, connectionString, ["Daybook__AllowAnonymous=true", .. settings, .. more]);
        lock (_lock)
            _inFlight[pod] = 0;
        return pod;
    }

    /// <summary>Waits for the probes of a replica, and adds it to the load balancer.</summary>
    public async Task<Pod> AdmitAsync(Pod pod)
    {
        await pod.PassesAsync("startup", image.StartupLimit);
        await pod.PassesAsync("readiness");
        await pod.PassesAsync("liveness");
        lock (_lock)
            _ready.Add(pod);
        return pod;
    }

    /// <summary>Takes a replica out of the load balancer, waits for its requests as the preStop hook does, and sends SIGTERM.</summary>
    public async Task StopAsync(Pod pod)
    {
        Locked(() => _ready.Remove(pod));
        await Wait.UntilAsync(() => Locked(() => _inFlight[pod]) == 0, "the replica had answered its requests");
        pod.Process.Terminate();
        Assert.True(await pod.Process.WaitForExitAsync().WaitAsync(Wait.Limit) == 0, pod.Process.OutputTail);
    }

    /// <summary>Kills a replica while it still gets requests.</summary>
    public async Task KillAsync(Pod pod)
    {
        await pod.KillAsync();
        Locked(() => _ready.Remove(pod));
    }

    /// <summary>Sends a command. It is retried only after a kill: if its connection went to the killed replica, or if the takeover
    /// outlasted the request timeout on a slow machine.</summary>
    public async Task<Answer> PostAsync(string path, string json, string key)
    {
        while (true)
        {
            var pod = Locked(Next);
            try
            {
                var sentAt = Stopwatch.GetTimestamp();
                var answer = await pod.Client.PostAsync(path, json, key);
                if (answer.Status is not (503 or 504) || !HasTimedOutAfterKill(sentAt))
                    return answer;
            }
            catch (Exception e) when (pod.IsKilled && e is HttpRequestException or IOException or SocketException)
            {
            }
            finally
            {
                Locked(() => _inFlight[pod]--);
            }
        }
    }

    /// <summary>Reads something, without retries.</summary>
    public async Task<Answer> GetAsync(string path)
    {
        var pod = Locked(Next);
        try
        {
            return await pod.Client.GetAsync(path);
        }
        finally
        {
            Locked(() => _inFlight[pod]--);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in Locked(() => _inFlight.Keys.ToArray()))
            await pod.DisposeAsync();
    }

    /// <summary>A replica gives up one backoff before the timeout, which is less than a second.</summary>
    private bool HasTimedOutAfterKill(long sentAt) => Locked(() => _inFlight.Keys.Any(pod => pod.IsKilled))
        && Stopwatch.GetElapsedTime(sentAt) >= image.RequestTimeout - TimeSpan.FromSeconds(1);

    private Pod Next()
    {
        var pod = _ready[_turn++ % _ready.Count];
        _inFlight[pod]++;
        return pod;
    }

    private T Locked<T>(Func<T> action)
    {
        lock (_lock)
            return action();
    }
}
