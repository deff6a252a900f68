using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Routing;

public sealed class LetterQueueTests
{
    private const int Limit = LetterQueue.MostBytes;

    [Fact]
    public void Letters_share_a_call_up_to_its_size_limit_and_larger_ones_travel_alone()
    {
        int[] sizes = [Limit - 1, 1, 2, Limit + 1, Limit + 1, 3, 4];

        var calls = CallsFor(sizes);

        Assert.Equal([2, 1, 1, 1, 2], calls.Select(call => call.Length));
        Assert.Equal(sizes, calls.SelectMany(call => call));
    }

    [Fact]
    public void Call_has_at_most_128_letters() => Assert.Equal([128, 128, 2], CallsFor(new int[258]).Select(call => call.Length));

    private static List<int[]> CallsFor(int[] sizes)
    {
        var (calls, scheduler) = (new List<int[]>(), new HeldScheduler());
        var queue = new LetterQueue(call => calls.Add([.. call.Select(letter => letter.Bytes.Length)]), scheduler);
        Array.ForEach(sizes, size => queue.Add(new Letter(LetterKind.Message, 0, new byte[size])));
        Assert.Single(scheduler.Held).Execute();
        return calls;
    }

    private sealed class HeldScheduler : Scheduler
    {
        public List<IThreadPoolWorkItem> Held { get; } = [];

        public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => Held.Add(work);
    }
}
