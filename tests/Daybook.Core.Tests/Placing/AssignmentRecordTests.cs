using System.Text;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Placing;

public sealed class AssignmentRecordTests
{
    private const string Golden = """{"generation":7,"silos":["10.0.0.1:11111","10.0.0.2:11111"],"leads":[0],"places":[0,1,1]}""";

    private static readonly Assignment s_sample = new(["10.0.0.1:11111", "10.0.0.2:11111"], [0], [0, 1, 1]) { Generation = 7 };

    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Record_and_status_have_their_golden_bytes()
    {
        await NewRecord().WriteAsync(s_sample, default);
        var other = NewRecord();
        await other.ReadAsync(default);
        var status = new NodeStatus { Leads = other.Last!.Leads, Generation = other.Last.Generation, Plan = other.Last.Digest() };

        Assert.Equal(Golden, Encoding.UTF8.GetString((await _coordinator.ReadAsync("assignment"))!.Value.Span));
        Assert.EndsWith(""","leads":[0],"generation":7,"plan":5867333906139348821}""", Encoding.UTF8.GetString(status.ToBytes()));
        Assert.EndsWith(""","claimed":""}""", Encoding.UTF8.GetString(new NodeStatus().ToBytes()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"generation":8,"silos":["a"],"leads":[],"places":[0,0]}""")]
    [InlineData("""{"generation":8,"silos":["a"],"leads":[],"places":[0,0,1]}""")]
    [InlineData("""{"generation":8,"silos":["a"],"leads":[],"places":[0,0,-1]}""")]
    [InlineData("""{"generation":8,"silos":[null],"leads":[],"places":[0,0,0]}""")]
    [InlineData("""{"generation":8,"silos":["a"],"places":[0,0,0]}""")]
    [InlineData("""{"generation":9223372036854775807,"silos":["a"],"leads":[],"places":[0,0,0]}""")]
    public async Task Damaged_record_leaves_the_last_assignment_and_can_be_replaced(string damaged)
    {
        var record = NewRecord();
        await record.WriteAsync(s_sample, default);
        var stored = await _coordinator.ReadAsync("assignment");
        await _coordinator.UpdateAsync("assignment", Encoding.UTF8.GetBytes(damaged), stored!.Version);

        await record.ReadAsync(default);
        Assert.Equal((true, s_sample), (record.IsLost, record.Last));

        await record.WriteAsync(s_sample, default);
        await record.ReadAsync(default);
        Assert.False(record.IsLost);
    }

    [Fact]
    public async Task Second_writer_takes_the_first_ones_assignment()
    {
        var second = NewRecord();
        await second.ReadAsync(default);
        await NewRecord().WriteAsync(s_sample, default);

        await second.WriteAsync(s_sample with { Places = [1, 1, 0] }, default);

        Assert.Equal((false, s_sample.Digest()), (second.IsLost, second.Last!.Digest()));
    }

    [Fact]
    public void No_copy_of_a_book_carries_it() =>
        Assert.DoesNotContain(Enum.GetValues<CopyKind>(), kind => BookKeys.IsCarried(BookKeys.Assignment, kind));

    [Fact]
    public Task Whatever_is_read_from_damaged_bytes_can_be_adapted() =>
        new Fuzzer(Tier.Size(300, 50_000)) { Mutate = Mutations.OfJson }.RunAsync([Encoding.UTF8.GetBytes(Golden)], bytes =>
        {
            var read = Assignment.TryRead(bytes, partitions: 3) ?? throw new DaybookException(ErrorCode.Corrupted, "It counts as lost.");
            Assert.Equal(2, Balancer.Adapt(read, s_sample.Silos, new Dictionary<int, string>(), [0]).Places.Distinct().Count());
        });

    private AssignmentRecord NewRecord() => new(() => new StoredBook(new MemoryLedgerStore(), _coordinator), partitions: 3);
}
