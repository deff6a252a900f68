using Daybook.Scheduling;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Scheduling;

public sealed class IdleWorkTests
{
    private readonly Pool _pool = new();
    private readonly ManualTime _time = new();
    private readonly List<string> _ran = [];
    private readonly IdleWork _idle;

    public IdleWorkTests() => _idle = new IdleWork(_pool, () => _pool.Waiting.Count > 0, _time);

    [Fact]
    public void Idle_pool_runs_the_work_in_order_without_waiting()
    {
        foreach (var name in new[] { "a", "b" })
        {
            _idle.Add(new Work(() => _ran.Add($"{name}1")));
            _idle.Add(new Work(() => _ran.Add($"{name}2")));
            Assert.Equal(3, _pool.RunAll());
        }

        Assert.Equal(["a1", "a2", "b1", "b2"], _ran);
    }

    [Fact]
    public void Work_waits_for_what_other_work_queues() => Assert.Equal(3, StepsBeforeFlush(steps: 3, each: TimeSpan.Zero));

    [Fact]
    public void Pool_that_stays_busy_delays_work_by_a_limited_number_of_rounds() =>
        Assert.Equal(IdleWork.MostRounds + 1, StepsBeforeFlush(steps: 1000, each: TimeSpan.Zero));

    [Fact]
    public void Slow_work_delays_it_by_fewer_rounds() => Assert.Equal(2, StepsBeforeFlush(steps: 1000, each: IdleWork.Longest));

    /// <summary>Runs a chain of steps, each of which queues the next.</summary>
    private int StepsBeforeFlush(int steps, TimeSpan each)
    {
        _idle.Add(new Work(() => _ran.Add("flush")));
        _pool.Queue(new Work(Step));
        _pool.RunAll();
        return _ran.IndexOf("flush");

        void Step()
        {
            _ran.Add("step");
            _time.Advance(each);
            if (--steps > 0)
                _pool.Queue(new Work(Step));
        }
    }

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }

    private sealed class Pool : Scheduler
    {
        public Queue<IThreadPoolWorkItem> Waiting { get; } = [];

        public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => Waiting.Enqueue(work);

        public int RunAll()
        {
            var count = 0;
            for (; Waiting.TryDequeue(out var work); count++)
                work.Execute();
            return count;
        }
    }
}
