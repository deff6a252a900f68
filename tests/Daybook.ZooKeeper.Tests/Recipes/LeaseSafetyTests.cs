using System.Diagnostics;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.ZooKeeper;
using Xunit.Abstractions;

namespace Daybook.ZooKeeper.Tests.Recipes;

/// <summary>
/// Two processes that contend for a lease while their networks, sessions and server fail at random; and more such pairs beside them, each
/// with its own lease, as most of the time passes with waiting for sessions.
/// </summary>
[Soak]
public sealed class LeaseSafetyTests(ITestOutputHelper output)
{
    private const int Cycles = 1000;
    private const int Pairs = 4;
    private static readonly TimeSpan s_sessionTimeout = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(15);
    private readonly HolderChecker[] _checkers = [.. Enumerable.Range(0, Pairs).Select(_ => new HolderChecker())];
    private readonly HolderChecker[] _withoutClock =
        [.. Enumerable.Range(0, Pairs).Select(_ => new HolderChecker(lease => !lease.Lost.IsCancellationRequested))];

    private readonly SemaphoreSlim _restarting = new(1, 1);
    private readonly int[] _faults = new int[4];
    private int _cycles;

    /// <summary>How many leases and overlaps the cycles bring is a matter of chance, so the faults continue until there are enough.
    /// </summary>
    private bool IsConclusive => Volatile.Read(ref _cycles) >= Cycles && _checkers.Sum(checker => checker.Leases) > Cycles / 20
        && _withoutClock.Any(checker => checker.Found.Count > 0);

    [SkippableFact(typeof(MissingToolException))]
    public async Task C12_two_lease_holders_are_never_both_valid_through_disconnects_expiries_and_restarts()
    {
        var seed = Random.Shared.Next();
        await using var server = await ZooKeeperServer.StartAsync(new ZooKeeperServerOptions { TickTime = TimeSpan.FromMilliseconds(100) });
        var started = Stopwatch.GetTimestamp();
        using var stop = new CancellationTokenSource(s_limit);
        var participants = Enumerable.Range(0, 2 * Pairs).Select(_ => new Participant(server, "/c12", s_sessionTimeout)).ToArray();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        var contending = participants.Select((participant, i) => ContendAsync(i, participant, new Random(seed + i), over.Token)).ToArray();
        await Task.WhenAll(participants.Select((participant, i) => FailAsync(participant, server, new Random(seed - 1 - i), stop.Token)));
        foreach (var checker in _checkers)
        {
            var before = checker.Leases;
            await Wait.UntilAsync(() => checker.Leases > before + 1, "the lease went on changing hands after the last fault");
        }
        await over.CancelAsync();
        await Task.WhenAll(contending);
        foreach (var participant in participants)
            await participant.DisposeAsync();
        var leases = _checkers.Sum(checker => checker.Leases);
        output.WriteLine(
            $"seed {seed}: {_cycles} cycles (cuts, partitions, kills, restarts: {string.Join(", ", _faults)}), {leases} leases, "
            + $"{_checkers.Sum(checker => checker.Valid)} times seen valid, {_withoutClock.Sum(checker => checker.Found.Count)} overlaps " +
            "of holders "
            + $"without a clock, in {Stopwatch.GetElapsedTime(started).TotalSeconds:f0} s");
        Assert.Empty(_checkers.SelectMany(checker => checker.Found));
        // The same run, seen by holders that go by the end of their session and not by their clock: what the checker is there to find.
        Assert.NotEmpty(_withoutClock.SelectMany(checker => checker.Found));
        Assert.InRange(_cycles, Cycles, int.MaxValue);
        Assert.True(leases > Cycles / 20, $"only {leases} leases; seed {seed}");
    }

    /// <summary>Takes the lease, holds it for a while or until it is lost, lets go of it, and so on.</summary>
    private async Task ContendAsync(int process, Participant participant, Random random, CancellationToken cancellationToken)
    {
        var pair = process / 2;
        HolderChecker[] checkers = [_checkers[pair], _withoutClock[pair]];
        try
        {
            while (true)
            {
                await using var lease = await participant.Leases.AcquireAsync($"contended-{pair}", cancellationToken: cancellationToken);
                foreach (var checker in checkers)
                    checker.Acquired($"process {process}", lease);
                var (since, hold) = (Stopwatch.GetTimestamp(), TimeSpan.FromMilliseconds(random.Next(150)));
                await Wait.UntilAsync(
                    () =>
                    {
                        foreach (var checker in checkers)
                            checker.Check();
                        return lease.Lost.IsCancellationRequested || Stopwatch.GetElapsedTime(since) > hold;
                    },
                    "the lease was held long enough",
                    s_limit,
                    cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The test is over.
        }
    }

    private async Task FailAsync(Participant participant, ZooKeeperServer server, Random random, CancellationToken cancellationToken)
    {
        while (!IsConclusive)
        {
            Interlocked.Increment(ref _cycles);
            var kind = random.Next(100) switch { < 70 => 0, < 84 => 1, < 99 => 2, _ => 3 };
            Interlocked.Increment(ref _faults[kind]);
            await _restarting.WaitAsync(cancellationToken);
            var isRestart = kind == 3;
            if (!isRestart)
                _restarting.Release();
            await (kind switch
            {
                0 => CutAsync(participant, random, cancellationToken),
                1 => PartitionAsync(participant, random, cancellationToken),
                2 => KillAsync(participant, cancellationToken),
                _ => server.RestartAsync(),
            });
            if (isRestart)
                _restarting.Release();
            await ConnectedAsync(participant, random, cancellationToken);
        }
    }

    private static Task CutAsync(Participant participant, Random random, CancellationToken cancellationToken)
    {
        participant.Network.CutAll();
        return PassAsync(random.Next(20), cancellationToken);
    }

    private static async Task KillAsync(Participant participant, CancellationToken cancellationToken)
    {
        try
        {
            await participant.KillSessionAsync(cancellationToken);
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            // The server was being restarted: the session lives, and was only disconnected.
        }
    }

    /// <summary>Nothing arrives for up to twice the session timeout, and neither side is notified.</summary>
    private static async Task PartitionAsync(Participant participant, Random random, CancellationToken cancellationToken)
    {
        participant.Network.HoldAll();
        await PassAsync(random.Next(2 * (int)s_sessionTimeout.TotalMilliseconds), cancellationToken);
        participant.Network.ReleaseAll();
    }

    private static async Task ConnectedAsync(Participant participant, Random random, CancellationToken cancellationToken)
    {
        await Wait.UntilAsync(
            async () =>
            {
                try
                {
                    return (await participant.Sessions.GetAsync(cancellationToken)).State == ZooKeeperState.Connected;
                }
                catch (ZooKeeperException)
                {
                    return false;
                }
            },
            "the process was connected",
            s_limit,
            cancellationToken);
        await PassAsync(random.Next(40), cancellationToken);
    }

    /// <summary>Lets time pass, so that faults come at any moment of what the others do.</summary>
    private static Task PassAsync(int milliseconds, CancellationToken cancellationToken)
    {
        var (since, span) = (Stopwatch.GetTimestamp(), TimeSpan.FromMilliseconds(milliseconds));
        return Wait.UntilAsync(() => Stopwatch.GetElapsedTime(since) >= span, "time passed", s_limit, cancellationToken);
    }
}
