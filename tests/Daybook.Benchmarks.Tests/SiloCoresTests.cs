using Daybook.Benchmarks.Simulation.Capacity;
using Daybook.Testing.Simulation;

namespace Daybook.Benchmarks.Tests;

/// <summary>How <c>simulated-application</c> charges work to a silo's cores. The costs are fixed here instead of measured.</summary>
public sealed class SiloCoresTests
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(1);

    private readonly SimulatedScheduler _cluster = new(seed: 1) { WorkTime = TimeSpan.Zero };
    private readonly SiloProcess _silo;

    /// <summary>When the results of the last step appeared.</summary>
    private long _end;

    public SiloCoresTests() => _silo = new SiloProcess(_cluster) { Meter = new WorkMeter(_cluster.Time, () => TimeSpan.Zero) };

    [Theory]
    [InlineData(SiloProcess.Cores, 1)]
    [InlineData(SiloProcess.Cores + 1, 2)]
    [InlineData(3 * SiloProcess.Cores, 3)]
    public void Independent_work_shares_the_cores(int items, int steps) => Assert.Equal(steps * s_step, TimeOf(() =>
    {
        for (var i = 0; i < items; i++)
            _silo.Queue(new Work(Step));
    }));

    [Fact]
    public void Turns_of_one_work_item_never_overlap() => Assert.Equal(5 * s_step, TimeOf(() =>
    {
        var partition = new Work(Step);
        for (var i = 0; i < 5; i++)
            _silo.Queue(partition);
    }));

    /// <summary>Six work items on six cores resume the loops in one instant.</summary>
    [Theory]
    [InlineData(1, 6)]
    [InlineData(2, 3)]
    public void Steps_of_one_async_method_never_overlap(int loops, int steps) => Assert.Equal(steps * s_step, TimeOf(() =>
    {
        for (var loop = 0; loop < loops; loop++)
        {
            var inputs = Enumerable.Range(0, steps).Select(_ => new TaskCompletionSource()).ToArray();
            _ = LoopAsync(inputs);
            foreach (var input in inputs)
                _silo.Queue(new Work(input.SetResult));
        }
    }));

    /// <summary>Each lap of the meter costs a step: one before the parts, one for each part, and one after them.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(5, 1)]
    [InlineData(6, 2)]
    [InlineData(20, 4)]
    public void Concurrent_parts_use_the_work_items_thread_and_four_helpers(int parts, int steps)
    {
        _silo.Meter = new WorkMeter(_cluster.Time, () => s_step);

        var time = TimeOf(() => _silo.Queue(new Work(() =>
        {
            _silo.Run(parts, _ => { });
            _silo.Afterwards(() => _end = _cluster.Time.GetTimestamp());
        })));

        Assert.InRange(time / s_step, 2 + steps, 2.1 + steps);
        Assert.Equal((2 + parts) * s_step, _silo.CpuTime);
    }

    private async Task LoopAsync(TaskCompletionSource[] inputs)
    {
        foreach (var input in inputs)
        {
            await input.Task;
            Step();
        }
    }

    private void Step()
    {
        _silo.Spend(s_step);
        _silo.Afterwards(() => _end = _cluster.Time.GetTimestamp());
    }

    private TimeSpan TimeOf(Action start)
    {
        var began = _cluster.Time.GetTimestamp();
        _cluster.Run(async () =>
        {
            start();
            await _cluster.DelayAsync(TimeSpan.FromSeconds(1), _cluster.Time);
        });
        return _cluster.Time.GetElapsedTime(began, _end);
    }

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
