using System.Text;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Placing;

public sealed class LeadsRecordTests
{
    private const int Partitions = 3;

    private const string Golden =
        """{"format":1,"projections":[{"name":"a","partition":0,"above":0,"shift":0},{"name":"b","partition":2,"above":7,"shift":6}]}""";

    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Record_has_its_golden_bytes()
    {
        await _coordinator.CreateAsync(BookKeys.Manifest(new(0)), new JournalManifest { Epoch = new(7) }.ToBytes());
        await _coordinator.CreateAsync(BookKeys.Manifest(new(2)), new JournalManifest { Epoch = new(3) }.ToBytes());

        var first = await (await ReadAsync()).TryAddAsync("a", new(0), default);
        await first!.TryAddAsync("b", new(2), default);

        Assert.Equal(Golden, Encoding.UTF8.GetString((await _coordinator.ReadAsync("leads"))!.Value.Span));
        Assert.Equal(new BuildLead(new(2), new(7), 6), (await ReadAsync()).Leads["b"]);
    }

    [Fact]
    public async Task Second_writer_changes_nothing()
    {
        var second = await ReadAsync();
        await (await ReadAsync()).TryAddAsync("a", new(1), default);

        Assert.Null(await second.TryAddAsync("a", new(2), default));
        Assert.Equal(new PartitionId(1), (await ReadAsync()).Leads["a"].Partition);
    }

    [Theory, InlineData(3, 70), InlineData(70, 70), InlineData(71, 70), InlineData(70, 3)]
    public void F2_owner_and_stand_in_claim_above_partition_0_and_a_former_owner_never_equals_it(long own, long first)
    {
        var lead = BuildLead.After(new(1), new(own), new(first));

        Assert.True(lead.ClaimOf(new(own - 1)).Value > first);
        Assert.False(lead.Excludes(new(own - 1)));
        Assert.All(Enumerable.Range(0, (int)own), former => Assert.True(lead.Excludes(new(former)) || former + lead.Shift > first));

        // A copy has no record, so it must exceed this claim with the epochs of its partitions alone.
        Assert.True(lead.ClaimOf(new(own)).Value < Math.Min(own, first) + NewBook.EpochGap);
    }

    [Fact]
    public void Only_a_promotion_carries_it() =>
        Assert.Equal([CopyKind.Promotion], Enum.GetValues<CopyKind>().Where(kind => BookKeys.IsCarried(BookKeys.Leads, kind)));

    [Theory]
    [InlineData("{}", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"projections":[null]}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"projections":[{"name":"a","partition":3}]}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"projections":[{"name":"a","shift":-1}]}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"projections":[{"name":"a"},{"name":"a"}]}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":2}""", ErrorCode.NewerFormat)]
    public async Task Damaged_or_later_record_is_refused(string stored, ErrorCode code)
    {
        await _coordinator.CreateAsync("leads", Encoding.UTF8.GetBytes(stored));

        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(ReadAsync)).Code);
    }

    [Fact]
    public Task Whatever_is_read_from_damaged_bytes_fits_the_book() =>
        new Fuzzer(Tier.Size(300, 50_000)) { Mutate = Mutations.OfJson }.RunAsync([Encoding.UTF8.GetBytes(Golden)], bytes =>
            Assert.All(LeadsRecord.Parse(bytes, Partitions), lead => Assert.InRange(lead.Partition, 0, Partitions - 1)));

    private async Task<LeadsRecord> ReadAsync() => await LeadsRecord.ReadAsync(_coordinator, Partitions, default);
}
