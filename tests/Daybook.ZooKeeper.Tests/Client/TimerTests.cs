using System.Collections.Concurrent;
using Daybook.Servers;
using Daybook.Testing.Time;
using Daybook.ZooKeeper.Tests.FakeServer;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Tests.Client;

/// <summary>C6: the negotiated timeout drives all timers, regardless of the requested one.</summary>
public sealed class TimerTests
{
    private static readonly TimeSpan s_granted = TimeSpan.FromSeconds(6);

    /// <summary>How often a connected client looks at its clock.</summary>
    private static readonly TimeSpan s_tick = s_granted / 12;

    private readonly ManualTime _time = new();
    private readonly long _start;

    public TimerTests() => _start = _time.GetTimestamp();

    private TimeSpan Now => _time.GetElapsedTime(_start);

    [Fact]
    public async Task C6_pings_follow_the_negotiated_timeout()
    {
        var pings = new ConcurrentQueue<TimeSpan>();
        await using var server = new ScriptedServer(async connection =>
        {
            await connection.AcceptAsync(s_granted);
            await connection.ReplyAsync(await connection.ReadAnyAsync());
            while (pings.Count < 2)
            {
                var ping = await connection.ReadAnyAsync();
                Assert.Equal((Xid.Ping, OpCode.Ping), (ping.Xid, ping.Operation));
                pings.Enqueue(Now);
                await connection.ReplyAsync(ping);
                await connection.NotifyAsync(WatchEventType.DataChanged, "/w");
            }
            await connection.AnswerAllAsync();
        });
        await using var client = await ConnectAsync(server);
        var watch = await client.WatchAsync("/w");
        for (var ping = 0; ping < 2; ping++)
        {
            await PassAsync(s_granted / 3);
            await watch.NextAsync();
        }
        Assert.Equal([s_granted / 3, s_granted * 2 / 3], pings);
        Assert.Equal(1, server.Accepted);
        Assert.Equal(s_granted, client.NegotiatedTimeout);
    }

    [Fact]
    public async Task C6_silent_server_is_left_after_two_thirds_of_the_negotiated_timeout()
    {
        var (asked, hungUp) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var server = FreezingServer(asked, hungUp);
        await using var client = await ConnectAsync(server);
        var call = client.GetAsync("/a");
        await asked.Task.WaitAsync(Clients.Patience);
        await PassAsync(s_granted * 2 / 3 - s_tick);
        await NextTickAsync();
        Assert.Equal((ZooKeeperState.Connected, false), (client.State, hungUp.Task.IsCompleted));
        await PassAsync(s_tick);
        await hungUp.Task.WaitAsync(Clients.Patience);
        Assert.True((await call.FailsAsync(ZooKeeperError.ConnectionLoss)).IsOutcomeUnknown);
    }

    [Fact]
    public async Task C6_partitioned_client_expires_by_itself_at_four_thirds_of_the_negotiated_timeout()
    {
        var asked = new TaskCompletionSource();
        await using var server = FreezingServer(asked, new TaskCompletionSource());
        await using var client = await ConnectAsync(server);
        var sent = client.GetAsync("/a");
        await asked.Task.WaitAsync(Clients.Patience);
        await PassAsync(s_granted * 2 / 3);
        await sent.FailsAsync(ZooKeeperError.ConnectionLoss);
        var oneMore = client.GetAsync("/b");
        await FireTimersUntilAsync(client.ReachesAsync(ZooKeeperState.Expired));
        Assert.Equal((ZooKeeperState.Expired, s_granted * 4 / 3), (client.State, Now));
        Assert.False((await oneMore.FailsAsync(ZooKeeperError.SessionExpired)).IsOutcomeUnknown);
    }

    [Fact]
    public async Task C6_first_connection_times_out_after_the_configured_time()
    {
        await using var server = new ScriptedServer(connection => connection.HungUpAsync());
        var connecting = Clients.ConnectAsync(server, o => o with { Time = _time, ConnectTimeout = TimeSpan.FromSeconds(7) });
        await FireTimersUntilAsync(connecting);
        var failed = await connecting.FailsAsync(ZooKeeperError.ConnectionLoss);
        Assert.Equal(TimeSpan.FromSeconds(7), Now);
        Assert.Contains(server.Address, failed.Message, StringComparison.Ordinal);
        Assert.Contains("ConnectTimeout", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task F4_late_answer_to_a_ping_renews_from_the_sending_of_that_ping_not_of_a_later_one()
    {
        await using var server = new ScriptedServer(async connection =>
        {
            await connection.AcceptAsync(s_granted);
            await connection.ReplyAsync(await connection.ReadAnyAsync());
            for (var ping = 0; ping < 2; ping++)
            {
                Assert.Equal(OpCode.Ping, (await connection.ReadAnyAsync()).Operation);
                if (ping == 1)
                    await connection.ReplyAsync(Xid.Ping);
                await connection.NotifyAsync(WatchEventType.DataChanged, "/w");
            }
            while ((await connection.ReadAnyAsync()).Operation != OpCode.CloseSession)
            {
            }
        });
        await using var client = await ConnectAsync(server);
        var watch = await client.WatchAsync("/w");
        for (var ping = 0; ping < 2; ping++)
        {
            await PassAsync(s_granted / 3);
            await watch.NextAsync();
        }
        await PassAsync(TimeSpan.FromSeconds(3)); // 5 s after the first ping; a session is trusted for 5.4 s
        Assert.True(client.IsSurelyAlive);
        await PassAsync(s_tick);
        Assert.Equal((ZooKeeperState.Connected, false), (client.State, client.IsSurelyAlive));
    }

    /// <summary>Grants one session and reads one request. After that it accepts connections and answers nothing.</summary>
    private static ScriptedServer FreezingServer(TaskCompletionSource asked, TaskCompletionSource hungUp) => new(async connection =>
    {
        if (connection.Number == 0)
        {
            await connection.AcceptAsync(s_granted);
            await connection.ReadAnyAsync();
            asked.SetResult();
        }
        await connection.HungUpAsync();
        hungUp.TrySetResult();
    });

    private Task<ZooKeeperClient> ConnectAsync(ScriptedServer server) => Clients.ConnectAsync(server, o => o with { Time = _time });

    private Task NextTickAsync() => Wait.UntilAsync(async () => await _time.NextTimerAsync() <= s_tick, "the client set its timer");

    /// <summary>Moves the clock tick by tick, each time after the client has dealt with the one before.</summary>
    private async Task PassAsync(TimeSpan span)
    {
        for (var end = Now + span; Now < end; _time.Advance(s_tick))
            await NextTickAsync();
    }

    /// <summary>For a client without a connection, which has one timer at a time.</summary>
    private async Task FireTimersUntilAsync(Task end)
    {
        for (var next = _time.NextTimerAsync(); await Task.WhenAny(end, next) != end; next = _time.NextTimerAsync())
            _time.Advance(await next);
    }
}
