using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Remote;

/// <summary>The gate before a partition that serves 100 commands a second except during a fault, in simulated time.</summary>
[Slow]
public sealed class GateRecoveryTests
{
    private const double Service = 0.01, FaultBegins = 20, FaultEnds = 80, LoadEnds = 200; // in seconds, like all times here

    private static readonly TimeSpan s_timeout = new DaybookOptions().RequestTimeout;

    private readonly SimulatedScheduler _scheduler = new(1) { WorkTime = TimeSpan.Zero };
    private readonly List<(double At, double Waited)> _failures = [];
    private readonly ITestOutputHelper _output;
    private readonly CommandGate _gate;
    private readonly long _start;
    private double _busyUntil;
    private int _sent;

    public GateRecoveryTests(ITestOutputHelper output)
    {
        (_output, _start) = (output, _scheduler.Time.GetTimestamp());
        _gate = new(new PartitionMap(1), s_timeout, new AdmissionLimit(100_000, _scheduler, _scheduler.Time), new BookClosing(),
            new ShedLog(NullLogger.Instance, _scheduler.Time), _scheduler, _scheduler.Time);
    }

    public enum Fault { None, HalfSpeed, SlowStore, DistantStore, Outage, CutConnection }

    /// <summary>Loads that the healthy partition can take: commands a second, and callers that each wait for their last command.</summary>
    public static IEnumerable<object[]> Cases =>
        from fault in Enum.GetValues<Fault>()
        from load in new[] { (5, 0), (95, 0), (0, 8), (0, 300), (0, 700), (50, 200) }
        select new object[] { fault, load.Item1, load.Item2 };

    private double Now => _scheduler.Time.GetElapsedTime(_start).TotalSeconds;

    [Theory]
    [MemberData(nameof(Cases))]
    public void Commands_stop_failing_within_15_seconds_after_a_fault(Fault fault, int perSecond, int callers) => _scheduler.Run(async () =>
    {
        await Task.WhenAll([OfferAsync(fault, perSecond), .. Enumerable.Range(0, callers).Select(_ => CallAsync(fault))]);

        var last = _failures.Select(failure => failure.At - FaultEnds).Append(0).Max();
        _output.WriteLine($"{fault}, {perSecond}/s, {callers} callers: {_failures.Count} failed, the last {last:F1} s after the fault");
        Assert.DoesNotContain(_failures, failure => failure.At < FaultBegins);
        Assert.InRange(last, 0, 15);
    });

    [Theory]
    [InlineData(125)]
    [InlineData(200)]
    public void Load_that_stays_too_high_keeps_being_shed_early(int perSecond) => _scheduler.Run(async () =>
    {
        await OfferAsync(Fault.SlowStore, perSecond);

        var longestWait = _failures.Where(failure => failure.At > FaultEnds).Max(failure => failure.Waited);
        Assert.InRange(longestWait / s_timeout.TotalSeconds, 0.09, 0.12);
        Assert.InRange(_failures[^1].At, LoadEnds - 2, LoadEnds + longestWait);
    });

    private Task DelayAsync(double seconds) => _scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), _scheduler.Time);

    private async Task OfferAsync(Fault fault, int perSecond)
    {
        for (var offered = 0; perSecond > 0 && Now < LoadEnds; await DelayAsync(Service))
        {
            for (; offered < Now * perSecond; offered++)
                _ = SendAsync(fault);
        }
    }

    private async Task CallAsync(Fault fault)
    {
        while (Now < LoadEnds)
            await SendAsync(fault);
    }

    private async Task SendAsync(Fault fault)
    {
        var start = Now;
        try
        {
            var request = new RetryProbe(new StreamId($"k{_sent++}"), new CommandId(_scheduler.NewId()), CommandOptions.None, 0, "", false);
            await _gate.SendAsync(request, (command, slot) => ServeAsync(fault, start + s_timeout.TotalSeconds, command, slot));
        }
        catch (DaybookException)
        {
            _failures.Add((Now, Now - start));
        }
    }

    /// <summary>A command that reaches the partition costs its time, even if the caller has given up.</summary>
    private async ValueTask<Outcome> ServeAsync(Fault fault, double deadline, WriteRequest command, WindowSlot slot)
    {
        var begins = Math.Max(Now, _busyUntil);
        var done = (begins is >= FaultBegins and < FaultEnds ? fault : Fault.None) switch
        {
            Fault.HalfSpeed => _busyUntil = begins + (2 * Service),
            Fault.SlowStore => _busyUntil = begins + (30 * Service),
            Fault.DistantStore => (_busyUntil = begins + Service) + 2,
            Fault.Outage => _busyUntil = FaultEnds + Service,
            Fault.CutConnection => double.MaxValue,
            _ => _busyUntil = begins + Service,
        };
        await DelayAsync(Math.Min(done, deadline) - Now);
        var outcome = done <= deadline ? WriteRequest.Deferred : null;
        slot.Leave(outcome, command.StartedAt);
        return outcome ?? throw new InDoubtException(ErrorCode.Unavailable, "The partition did not respond in time.");
    }
}
