namespace Daybook.Benchmarks.Simulation;

/// <summary>
/// Sends transfers as an application does. The book's client retries within its timeout; after a failure the caller waits a second, and
/// tries once more with the same id. An outcome that comes after the timeout is of no use to it.
/// </summary>
internal sealed class ImpatientCallers(TimedCluster cluster, SimulatedBank bank, BookClient[] clients)
{
    private const int SettledTogether = 32;

    private static readonly TimeSpan s_retryAfter = TimeSpan.FromSeconds(1);

    private readonly List<Func<BookClient, Task<Outcome>>> _inDoubt = [];
    private int _started;
    private int _finished;

    public long AcceptedInTime { get; private set; }

    public DateTimeOffset? LastFailure { get; private set; }

    public TimeSpan LongestWait { get; private set; }

    public async Task TransferAsync()
    {
        var (send, client) = (bank.NextTransfer(), clients[_started++ % clients.Length]);
        var first = await TryAsync(send, client);
        if (first is not Outcome.Accepted)
        {
            await cluster.DelayAsync(s_retryAfter);
            if ((await TryAsync(send, client) ?? first) is Outcome.InDoubt)
                _inDoubt.Add(send);
        }
        _finished++;
    }

    /// <summary>
    /// Waits for the open calls, repeats those in doubt, and checks the balances. That fails if a transfer took effect although it was
    /// shed. A cluster that has not responded to all calls after three timeouts is not checked, and shows in <see cref="LongestWait"/>.
    /// </summary>
    public async Task FinishAsync()
    {
        var limit = 3 * OverloadCase.RequestTimeout;
        await cluster.DelayAsync(limit);
        if (_finished < _started)
        {
            LongestWait = new[] { LongestWait, limit }.Max();
            return;
        }
        foreach (var node in cluster.Nodes)
            node.Process.Core!.Slowness = 0;
        foreach (var some in _inDoubt.Chunk(SettledTogether))
            await Task.WhenAll(some.Select(SettleAsync));
        await bank.AuditAsync();
    }

    private async Task SettleAsync(Func<BookClient, Task<Outcome>> send)
    {
        while (await OutcomeAsync(send(cluster.Client)) is not Outcome.Accepted)
            await cluster.DelayAsync(s_retryAfter);
    }

    private async Task<Outcome?> TryAsync(Func<BookClient, Task<Outcome>> send, BookClient client)
    {
        var start = cluster.Time.GetTimestamp();
        var outcome = await OutcomeAsync(send(client));
        var waited = cluster.Time.GetElapsedTime(start);
        LongestWait = waited > LongestWait ? waited : LongestWait;
        AcceptedInTime += outcome is Outcome.Accepted && waited <= OverloadCase.RequestTimeout ? 1 : 0;
        LastFailure = outcome is Outcome.Accepted ? LastFailure : cluster.Time.GetUtcNow();
        return outcome;
    }

    /// <returns>Null after a transient error.</returns>
    private static async Task<Outcome?> OutcomeAsync(Task<Outcome> sending)
    {
        await ((Task)sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return sending.Exception?.InnerException is DaybookException { IsTransient: true } ? null : await sending;
    }
}
