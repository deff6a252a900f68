using Daybook.Orleans.Partitions;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class GatewayLanesTests
{
    private readonly ManualTime _time = new();
    private readonly Queue<Relay> _untried = [];
    private readonly GatewayLanes _lanes;

    public GatewayLanesTests() => _lanes = new GatewayLanes(
        _ => _untried.Dequeue(), () => null!, new SendLog(NullLogger<SendLog>.Instance, _time), new InlineScheduler(), _time);

    [Fact]
    public async Task Partitions_of_a_silo_share_the_first_lane_that_leads_there()
    {
        var (first, other, second) = (await FindAsync(0, 1), await FindAsync(2), await FindAsync(0, 1));

        Assert.Equal([true, true, true, false], Enumerable.Range(0, 4).Select(Send));

        Assert.Equal([0, 1], first.Delivered);
        Assert.Equal([2], other.Delivered);
        Assert.Empty(second.Delivered);
    }

    [Fact]
    public async Task Lane_in_use_follows_the_partitions_that_leave_and_arrive()
    {
        var relay = await FindAsync(0, 1);
        relay.Owned = [1, 2];
        Assert.True(Send(0));

        _time.Advance(GatewayLanes.CheckEvery);

        Assert.Equal([true, false, true, true], [Send(0), Send(0), Send(1), Send(2)]);
    }

    [Fact]
    public async Task Lane_that_does_not_respond_loses_its_partitions()
    {
        var (silent, _) = (await FindAsync(0, 1), await FindAsync(2));
        silent.Owned = null;

        _time.Advance(GatewayLanes.CheckEvery);

        Assert.Equal([true, false, false, true], [Send(0), Send(0), Send(1), Send(2)]);
    }

    private async Task<Relay> FindAsync(params int[] owned)
    {
        var relay = new Relay { Owned = owned };
        _untried.Enqueue(relay);
        await _lanes.SearchAsync();
        return relay;
    }

    private bool Send(int partition) => _lanes.TrySend(new PartitionId(partition), new Letter(1, [1]));

    private sealed class Relay : IRelayGrain
    {
        /// <summary>Null for a silo that does not respond.</summary>
        public int[]? Owned { get; set; }

        public List<int> Delivered { get; } = [];

        public Task DeliverAsync(IAnswers asker, AddressedLetter[] questions)
        {
            Delivered.AddRange(questions.Select(question => question.Partition));
            return Task.CompletedTask;
        }

        public Task<int[]> OwnedAsync() => Owned is null ? Task.FromException<int[]>(new TimeoutException()) : Task.FromResult(Owned);

        public Task AskAsync(int partition, IAnswers asker, Letter[] questions) => throw new NotSupportedException();

        public Task<BookDescription> DescribeAsync() => throw new NotSupportedException();

        public Task MoveAsync(int partition, int beside) => throw new NotSupportedException();
    }
}
