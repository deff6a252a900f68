using Daybook.Core.Operations;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Partitions;

/// <summary>The skew and the crossing share that the dashboard computes from the owners' counts.</summary>
public sealed class LoadWindowTests
{
    private readonly LoadWindow _window = new();

    [Fact]
    public void Skew_is_the_busiest_partition_over_the_mean()
    {
        Assert.Null(Look(0, Counts(500), Counts(0), Counts(0), Counts(70, 70)).Total);

        var load = Look(10, Counts(600, 100), Counts(300), Counts(0), Counts(70, 70));

        Assert.Equal((new RecentLoad(40, 0.25, 3), 1), (load.Total, load.Busiest));
        Assert.Equal([new(10, 1, 1), new(30, 0, 3), new(0, null, 0), new(0, null, 0)], load.Partitions);
    }

    [Fact]
    public void Burst_is_forgotten_after_a_minute()
    {
        Look(0, Counts(0), Counts(0));
        for (var second = 1; second < 60; second++)
            Look(second, Counts(600), Counts(0));

        Assert.Equal(new RecentLoad(10, 0, 2), Look(60, Counts(600), Counts(0)).Total);
        var later = Look(61, Counts(600), Counts(0));
        Assert.Equal((new RecentLoad(0, null, null), null), (later.Total, later.Busiest));
    }

    [Fact]
    public void New_owner_is_measured_from_its_first_report_and_one_without_counts_is_left_out()
    {
        Look(0, Counts(0), Counts(5), null);

        Assert.Equal([new(10, 0, 1), null, null], Look(10, Counts(100), Counts(900, epoch: 2), null).Partitions);
        Assert.Equal([new(10, 0, 0.5), new(30, 0, 1.5), null], Look(20, Counts(200), Counts(1200, epoch: 2), null).Partitions);
    }

    private static OwnerCounts Counts(long all, long crossing = 0, long epoch = 1) => new(new Epoch(epoch), new(all, crossing));

    private BookLoad Look(int second, params OwnerCounts?[] counts) => _window.Look(DateTimeOffset.UnixEpoch.AddSeconds(second),
        [.. counts.Select((each, i) => new PartitionStatus(new PartitionId(i), each?.Epoch, null, default, null) { Commands = each })]);
}
