using Daybook.Orleans.Membership;
using Daybook.Servers.Debian;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>Silos whose clocks differ, and the times that they read.</summary>
[Collection(MembershipCollection.Name)]
public sealed class TableClockTests(MembershipServer server)
{
    private static readonly TimeSpan s_anHour = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_aMinute = TimeSpan.FromMinutes(1); // Orleans' limits are longer

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task T12_times_that_a_silo_with_another_clock_wrote_are_read_by_that_of_the_reader()
    {
        var (ahead, behind, cluster) = (
            new SetClock { Ahead = s_anHour }, new SetClock { Ahead = -s_anHour }, MembershipServer.NewCluster());
        await using var writer = await OpenAsync(ahead);
        await using var reader = await OpenAsync(behind);
        var written = await writer.InsertAsync(TableClient.Entry(at: ahead.GetUtcNow().UtcDateTime));
        AssertNow((await reader.ReadAsync()).TryGet(written.SiloAddress)!.Item1);

        written.IAmAliveTime = ahead.GetUtcNow().UtcDateTime;
        await writer.Table.UpdateIAmAliveAsync(written, default);
        behind.Ahead = s_anHour; // somebody sets it
        AssertNow((await reader.ReadAsync()).TryGet(written.SiloAddress)!.Item1);

        async Task<TableClient> OpenAsync(TimeProvider time) =>
            await TableClient.OpenAsync(TableClient.Options((await server.StartedAsync()).ConnectString), cluster, time);

        void AssertNow(MembershipEntry read) => Assert.All(
            [read.StartTime, read.IAmAliveTime, .. read.SuspectTimes!.Select(vote => vote.Item2)],
            time => Assert.InRange(time, (behind.GetUtcNow() - s_aMinute).UtcDateTime, (behind.GetUtcNow() + s_aMinute).UtcDateTime));
    }

    [Fact]
    public void Time_of_a_clock_that_differs_by_little_is_written_as_it_is()
    {
        var time = new SetClock();
        var clock = new TableClock(time);
        clock.Set(time.GetUtcNow() + TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.Zero, clock.Ahead);
    }

    /// <summary>A clock whose date can be set.</summary>
    private sealed class SetClock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Ahead;
    }
}
