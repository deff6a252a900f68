using Daybook.Core.Log;

namespace Daybook.Core.Tests.Tenants;

/// <summary>A tenant exists as soon as the book has anything of it.</summary>
[Slow]
public sealed class TenantWithoutEventsTests
{
    private const string Marker = "hushhush";

    [Theory]
    [InlineData("rejection")]
    [InlineData("conflict")]
    [InlineData("erasure")]
    [InlineData("subscription")]
    public void Tenant_is_listed_after_a_restart_and_deleted(string only) => ClubBook.Run(async club =>
    {
        Assert.Empty(await club.Book.Admin.ListTenantsAsync());
        await LeaveAsync(club, only);
        await club.Book.SendAsync(new Reward("nobody", 1), club.NewId(), new CommandOptions { Tenant = "metadata" });
        Assert.Equal("north", Assert.Single(await club.Book.Admin.ListTenantsAsync()).Name);
        await club.ReopenAsync();
        Assert.Equal("north", Assert.Single(await club.Book.Admin.ListTenantsAsync()).Name);
        Assert.NotEmpty(await club.SearchAsync(Marker));

        await club.Book.Admin.DeleteTenantAsync("north");

        Assert.Empty(await club.SearchAsync(Marker));
        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, club.Book.Admin.DeleteTenantAsync("metadata").AsTask());
    });

    [Fact]
    public void Rejection_before_the_listed_records_is_found_when_all_are_read() => ClubBook.Run(async club =>
    {
        await LeaveAsync(club, "rejection");
        for (var i = 0; i < 3; i++)
            await club.Other.SendAsync(new Reward("nobody", 1), club.NewId());
        var (owner, search) = (club.Book.OwnerOf(default), new EventlessTenants(listedRecords: 2));

        Assert.Equal(["north-2"], await search.FindAsync(owner.Journal.Reader, owner.Feed.Head, readsAll: false, default));
        Assert.Equal(2, (await search.FindAsync(owner.Journal.Reader, owner.Feed.Head, readsAll: true, default)).Count);
    }, book => book.Configure(options => options.Partitions = 1));

    private static async Task LeaveAsync(ClubBook club, string only)
    {
        var options = new CommandOptions { User = Marker };
        if (only == "rejection")
            Assert.IsType<Outcome.Rejected>(await club.North.SendAsync(new Reward("nobody", 1), club.NewId(), options));
        else if (only == "conflict")
            Assert.IsType<Outcome.Conflict>(await club.North.Streams.AppendAsync(new StreamId("raw/1"),
                ExpectedVersion.Exactly(new StreamVersion(3)), new EventData[] { new("raw", default) }, club.NewId(), options));
        else if (only == "erasure")
            await club.North.PersonalData.ForgetAsync(new StreamId($"member/{Marker}"), new RemovalOptions { Force = true });
        else
            await SubscribeAsync(club);
    }

    private static async Task SubscribeAsync(ClubBook club)
    {
        using var stop = new CancellationTokenSource();
        var reading = club.North.Streams.SubscribeAsync("mail", new EventFilter { Category = Marker }, null, stop.Token)
            .ToListAsync().AsTask();
        await club.PassAsync(1);
        await club.Scheduler.CancelAsync(stop);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
    }
}
