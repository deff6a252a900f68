using Daybook.Orleans.Partitions;
using Daybook.Scheduling;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class OutboxTests
{
    private const int Limit = Outbox<int>.MostBytes;

    [Fact]
    public void Items_share_a_call_up_to_its_size_limit_and_larger_ones_travel_alone()
    {
        int[] sizes = [Limit - 1, 1, 2, 4 * Limit, 4 * Limit, 3, 4];

        var calls = CallsFor(sizes);

        Assert.Equal([2, 1, 1, 1, 2], calls.Select(call => call.Length));
        Assert.Equal(sizes, calls.SelectMany(call => call));
    }

    [Fact]
    public void Call_has_at_most_64_items() => Assert.Equal([64, 64, 2], CallsFor(new int[130]).Select(call => call.Length));

    private static List<int[]> CallsFor(int[] sizes)
    {
        var (calls, scheduler) = (new List<int[]>(), new HeldScheduler());
        var outbox = new Outbox<int>(
            call =>
            {
                calls.Add(call);
                return Task.CompletedTask;
            },
            static size => size,
            scheduler);
        Array.ForEach(sizes, outbox.Add);
        Assert.Single(scheduler.Held).Execute();
        return calls;
    }

    private sealed class HeldScheduler : Scheduler
    {
        public List<IThreadPoolWorkItem> Held { get; } = [];

        public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => Held.Add(work);
    }
}
