using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Testing.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting.Tests;

/// <summary>A book that seems to serve, and in which something does not get on.</summary>
public sealed class ProgressWatchTests
{
    private static readonly PartitionStatus s_owned = new(new PartitionId(0), new Epoch(1), new JournalOffset(100), default, null);
    private readonly ManualTime _time = new();
    private readonly ProgressWatch _watch;

    public ProgressWatchTests() => _watch = new ProgressWatch(_time);

    [Fact]
    public void Standby_gets_on_and_partition_without_any_owner_does_not()
    {
        var away = s_owned with { Epoch = null, Error = "away" };
        Assert.Empty(_watch.Look([s_owned, away with { OwnedBy = "another process" }], []));
        Assert.Equal("has no owner: away", Assert.Single(_watch.Look([away], [])).Value);
    }

    [Fact]
    public void Waiting_for_the_ledger_and_for_a_decision_ends_the_progress()
    {
        Assert.Empty(_watch.Look([s_owned with { StalledFor = TimeSpan.FromSeconds(9), InDoubtFor = TimeSpan.FromSeconds(29) }], []));
        Assert.Contains("11 s for its ledger",
            $"{Assert.Single(_watch.Look([s_owned with { StalledFor = TimeSpan.FromSeconds(11) }], [])).Value}", StringComparison.Ordinal);
        Assert.Contains("in doubt for 31 s",
            $"{Assert.Single(_watch.Look([s_owned with { InDoubtFor = TimeSpan.FromSeconds(31) }], [])).Value}", StringComparison.Ordinal);
    }

    [Fact]
    public void Projection_that_falls_further_behind_for_a_minute_is_found_and_one_that_catches_up_is_not()
    {
        for (var lag = 1; lag <= 6; lag++, _time.Advance(TimeSpan.FromSeconds(12)))
            Assert.Empty(_watch.Look([s_owned], [Behind(lag)]));
        Assert.Contains("is 7 records behind", $"{Assert.Single(_watch.Look([s_owned], [Behind(7)])).Value}", StringComparison.Ordinal);
        Assert.Empty(_watch.Look([s_owned], [Behind(6)]));
    }

    [Theory, InlineData(5, true), InlineData(50, false), InlineData(80, false)]
    public void Backlog_with_bursts_is_found_only_if_it_grows(int handledPerLook, bool isFound)
    {
        var found = new List<bool>();
        for (var look = 0; look < 60; look++, _time.Advance(TimeSpan.FromSeconds(10)))
        {
            var status = Behind(0) with { Checkpoint = new(look * handledPerLook), Head = new(5000 + (look / 3 * 150)) };
            found.Add(_watch.Look([s_owned], [status]).Count > 0);
        }
        Assert.All(found[7..], each => Assert.Equal(isFound, each));
    }

    [Fact]
    public void Timers_that_stay_late_fail_the_progress_check()
    {
        var timers = new ProjectionId("reaction:timers", 1);
        var late = Behind(0) with { Projection = timers, State = ProjectionState.Retrying, Error = "no answer", IsOverdue = true };
        Assert.Equal("Retrying: no answer", Assert.Single(_watch.Look([s_owned], [late])).Value);
    }

    [Fact]
    public void Lag_from_a_look_long_ago_is_not_compared()
    {
        Assert.Empty(_watch.Look([s_owned], [Behind(0)]));
        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.Empty(_watch.Look([s_owned], [Behind(1)]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lag_from_before_a_projection_was_parked_or_ran_elsewhere_is_not_compared(bool wasParked)
    {
        Assert.Empty(_watch.Look([s_owned], [Behind(0)]));
        for (var look = 0; look < 5; look++, _time.Advance(TimeSpan.FromSeconds(20)))
            _watch.Look([s_owned], wasParked ? [Behind(1) with { State = ProjectionState.Parked }] : []);
        Assert.Empty(_watch.Look([s_owned], [Behind(1)]));
    }

    [Fact]
    public void Parked_projection_is_found_where_its_partition_is_owned()
    {
        var parked = Behind(1) with { State = ProjectionState.Parked, Error = "poison" };
        Assert.Equal("Parked: poison", Assert.Single(_watch.Look([s_owned], [parked])).Value);
        Assert.Empty(_watch.Look([s_owned with { Epoch = null }], [parked]));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Disk_that_is_almost_full_is_found_before_it_is()
    {
        await using var disk = await SmallDisk.MountAsync(256 << 20);
        var builder = Host.CreateApplicationBuilder();
        builder.AddDaybook(book => book.UseEmbedded(disk.Data, new() { SegmentBytes = 8 << 20, MaxEntryBytes = 2 << 20 })
            .Configure(options => (options.MaxRecordBytes, options.LowDiskBytes) = (1 << 19, 64 << 20)));
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);

        var other = Path.Combine(disk.Data, "other");
        await File.WriteAllBytesAsync(other, new byte[210 << 20]);
        var full = await CheckAsync();
        Assert.Equal(HealthStatus.Unhealthy, full.Status);
        Assert.Contains("MiB left", $"{full.Data["disk"]}", StringComparison.Ordinal);

        File.Delete(other);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);
        await host.StopAsync();

        async Task<HealthReportEntry> CheckAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["daybook-progress"];
    }

    private static ProjectionStatus Behind(int lag) => new()
    {
        Projection = new ProjectionId("sums", 1), Partition = new PartitionId(0), State = ProjectionState.Running,
        Checkpoint = new JournalOffset(100 - lag), Head = new JournalOffset(100),
    };
}
