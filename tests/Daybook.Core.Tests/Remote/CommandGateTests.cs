using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Transcripts;
using Daybook.Servers;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Remote;

/// <summary>The gate before a partition that serves a fixed number of commands a second, in simulated time.</summary>
public sealed class CommandGateTests : IDisposable
{
    private const string Stuck = "stuck";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10), s_service = TimeSpan.FromMilliseconds(10);

    private readonly SimulatedScheduler _scheduler = new(1) { WorkTime = TimeSpan.Zero };
    private readonly LogLines _log = new();
    private readonly List<string> _sent = [];
    private readonly List<ErrorCode> _failures = [];
    private readonly CommandGate _gate;
    private DateTimeOffset _busyUntil;

    public CommandGateTests() => _gate = GateOf(new PartitionMap(1));

    [Fact]
    public void Burst_that_takes_most_of_the_timeout_is_served_whole_and_in_order() => _scheduler.Run(async () =>
    {
        var keys = Enumerable.Range(0, 900).Select(number => $"k{number}").ToList();

        var calls = await Task.WhenAll(keys.Select(SendAsync));

        Assert.All(calls, call => Assert.True(call.IsServed));
        Assert.Equal(keys, _sent);
    });

    [Fact]
    public void Lasting_overload_is_shed_early_and_what_is_shed_was_never_sent() => _scheduler.Run(async () =>
    {
        var calls = new List<Task<(bool IsServed, TimeSpan Waited)>>();
        for (; calls.Count < 6_000; await _scheduler.DelayAsync(s_service / 4, _scheduler.Time))
            calls.Add(SendAsync($"k{calls.Count}"));

        var all = await Task.WhenAll(calls);

        Assert.Equal(_sent.Count, all.Count(call => call.IsServed));
        Assert.InRange(_sent.Count, 1_500, 2_000); // 15 s of load
        Assert.All(all[^1000..], call => Assert.InRange(call.Waited, TimeSpan.Zero, s_timeout * (call.IsServed ? 0.6 : 0.12)));
        Assert.Equal([ErrorCode.Overloaded], _failures.Distinct());
        Assert.Contains("were shed", Assert.Single(_log.Lines), StringComparison.Ordinal);
    });

    [Fact]
    public void Commands_for_a_partition_that_does_not_respond_fail_as_unavailable() => _scheduler.Run(async () =>
    {
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => SendAsync(Stuck)));

        Assert.Equal([ErrorCode.Unavailable], _failures.Distinct());
    });

    [Fact]
    public void Commands_for_a_stuck_stream_do_not_hold_up_another() => _scheduler.Run(async () =>
    {
        for (var i = 0; i < 1000; i++)
            _ = SendAsync(Stuck);

        var (isServed, waited) = await SendAsync("free");

        Assert.True(isServed);
        Assert.InRange(waited, TimeSpan.Zero, s_timeout / 40);
    });

    [Fact]
    public void Stuck_stream_does_not_use_up_the_probes_after_another_command_has_failed() => _scheduler.Run(async () =>
    {
        for (var i = 0; i < 1000; i++)
            _ = SendAsync(Stuck);
        await FailAsync();
        await _scheduler.DelayAsync(s_timeout / 10, _scheduler.Time);

        var (isServed, waited) = await SendAsync("free");

        Assert.True(isServed);
        Assert.InRange(waited, TimeSpan.Zero, s_timeout / 40);
    });

    [Fact]
    public void Caller_of_a_command_that_fails_at_once_cannot_block_the_release_of_the_next() => _scheduler.Run(async () =>
    {
        for (var i = 0; i < 16; i++)
            _ = SendAsync($"k{i}");
        var failing = FailAsync();
        _ = SendAsync("next");

        Assert.Contains("next", await failing);
    });

    [Fact]
    public void Outage_that_ends_just_in_time_sheds_only_the_commands_that_have_expired() => _scheduler.Run(async () =>
    {
        _busyUntil = _scheduler.Time.GetUtcNow() + (s_timeout * 0.95);
        var calls = new List<Task<(bool IsServed, TimeSpan Waited)>>();
        for (; calls.Count < 300; await _scheduler.DelayAsync(s_service * 4, _scheduler.Time))
            calls.Add(SendAsync($"k{calls.Count}"));

        Assert.All(await Task.WhenAll(calls), call => Assert.True(call.IsServed || call.Waited >= s_timeout * 0.89));
    });

    [Fact]
    public void Transactions_of_a_stuck_partition_are_limited_even_if_its_window_is_the_largest() => _scheduler.Run(async () =>
    {
        var gate = GateOf(new PartitionMap(3)); // amy, bob and cat are in different partitions
        await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => PostAsync(gate, "amy")));
        _sent.Clear();

        for (var i = 0; i < 200; i++)
        {
            _ = PostAsync(gate, "bob", "amy");
            await PostAsync(gate, "bob", "cat");
        }

        Assert.InRange(_sent.Count(key => key == Stuck), 16, 80);
        Assert.Equal(200, _sent.Count(key => key != Stuck));
    });

    public void Dispose() => _log.Dispose();

    private CommandGate GateOf(PartitionMap map) => new(map, s_timeout, new AdmissionLimit(100_000, _scheduler, _scheduler.Time),
        new BookClosing(), new ShedLog(_log.CreateLogger("test"), _scheduler.Time), _scheduler, _scheduler.Time);

    /// <summary>A transaction with amy is stuck.</summary>
    private async Task PostAsync(CommandGate gate, params string[] accounts)
    {
        var post = new Post(accounts, new int[accounts.Length]);
        var request = new CommandRequest<Post>(TranscriptBook.Model.Command<Post>(), post, Books.NewId(), CommandOptions.None);
        await gate.SendAsync(request, (command, slot) => ServeAsync(accounts is [_, "amy"] ? Stuck : accounts[0], command, slot));
    }

    private async Task<(bool IsServed, TimeSpan Waited)> SendAsync(string key)
    {
        var start = _scheduler.Time.GetTimestamp();
        try
        {
            var request = new RetryProbe(new StreamId(key), Books.NewId(), CommandOptions.None, 0, "", false);
            await _gate.SendAsync(request, (command, slot) => ServeAsync(key, command, slot));
            return (true, _scheduler.Time.GetElapsedTime(start));
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            _failures.Add(e.Code);
            return (false, _scheduler.Time.GetElapsedTime(start));
        }
    }

    /// <summary>Sends a command that fails as soon as it is released.</summary>
    /// <returns>What had been sent when its caller continued.</returns>
    private async Task<string[]> FailAsync()
    {
        var request = new RetryProbe(new StreamId("failing"), Books.NewId(), CommandOptions.None, 0, "", false);
        Task call = _gate.SendAsync(request, static (command, slot) =>
        {
            slot.Leave(null, command.StartedAt);
            throw new DaybookException(ErrorCode.InvalidArgument, "It cannot be serialized.");
        }).AsTask();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.True(call.IsFaulted);
        return [.. _sent];
    }

    private async ValueTask<Outcome> ServeAsync(string key, WriteRequest command, WindowSlot slot)
    {
        var now = _scheduler.Time.GetUtcNow();
        _sent.Add(key);
        var done = key == Stuck ? now + s_timeout : _busyUntil = (_busyUntil > now ? _busyUntil : now) + s_service;
        await _scheduler.DelayAsync(done - now, _scheduler.Time);
        slot.Leave(WriteRequest.Deferred, command.StartedAt);
        return WriteRequest.Deferred;
    }
}
