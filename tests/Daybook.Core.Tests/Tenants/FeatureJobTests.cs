using System.Text;
using Daybook.Jobs;

namespace Daybook.Core.Tests.Tenants;

/// <summary>The jobs of retention, removals and offboarding show their faults, and finish once those end.</summary>
public sealed class FeatureJobTests
{
    private const string Card = "4111111111111111";

    private static readonly Join s_ann = new("ann", "ann@example.org", "red");

    [Fact]
    public void Blocked_retention_stays_stuck_between_its_attempts() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, new Reward("ann", 1), new Reward("ann", 1));
        await club.ReopenAsync();
        club.RefusesRewrites = true;
        await club.PassAsync(100);

        var states = new SortedSet<JobState>();
        for (var minute = 0; minute < 5; minute++, await club.PassAsync(60))
        {
            var stuck = Assert.Single(club.Book.Jobs.Status(), job => job.IsStuck);
            Assert.Equal("retention", stuck.Name);
            Assert.Contains("The disk is full", stuck.Reason, StringComparison.Ordinal);
            states.Add(stuck.State);
        }
        club.RefusesRewrites = false;
        await club.PassAsync(240);

        Assert.Equal([JobState.Waiting, JobState.Failing], states);
        Assert.DoesNotContain(club.Book.Jobs.Status(), job => job.IsStuck);
        await ClubBook.FailsAsync(ErrorCode.Truncated, club.Book.Streams.ReadAsync(new StreamId("member/ann")).ToListAsync().AsTask());
    }, book => book.WithRetention(policies => policies.Category<Member>(Retention.Last(1))));

    [Fact]
    public void Stuck_deletion_shows_after_a_restart() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);
        club.RefusesRewrites = true;
        await ClubBook.FailsAsync(ErrorCode.Unavailable, club.Book.Admin.DeleteTenantAsync("north").AsTask());
        await club.ReopenAsync();
        await club.PassAsync(130);

        var stuck = club.Book.Jobs.Status().Where(job => job.IsStuck).ToList();
        Assert.Equal(["offboarding north on partition 0", "removals"], stuck.Select(job => job.Title()).Order());
        Assert.All(stuck, job => Assert.Contains("The disk is full", job.Reason, StringComparison.Ordinal));
        Assert.Equal(stuck.Single(job => job.Name == "removals").Reason, club.Book.Findings.Describe()["removals"]);

        club.RefusesRewrites = false;
        await club.Book.Jobs.IdleAsync();
        Assert.Equal(TenantState.Deleted, (await club.Book.Admin.GetTenantAsync("north")).State);
    });

    [Fact]
    public void Status_of_a_tenant_has_the_error_that_its_job_cannot_record() => ClubBook.Run(async club =>
    {
        var records = club.Records;
        await club.ReopenAsync();
        await club.AcceptAsync(club.North, s_ann);
        await club.Book.Jobs.IdleAsync(); // a projection that is still starting would park at the fault
        records.BeforeUpdate = _ => throw new DaybookException(ErrorCode.StoreFailed, "No updates.");

        var error = await ClubBook.FailsAsync(ErrorCode.Unavailable, club.Book.Admin.SuspendTenantAsync("north").AsTask());

        Assert.Contains("No updates.", error.Message, StringComparison.Ordinal);
        Assert.Contains(club.Book.Jobs.Status(), job => job is { Instance: "north", State: JobState.Failing, IsStuck: true });
        records.BeforeUpdate = _ => Task.CompletedTask;
        await club.Book.Jobs.IdleAsync();
        Assert.Equal(TenantState.Suspended, (await club.Book.Admin.GetTenantAsync("north")).State);
    });

    [Fact]
    public void Redaction_ends_whichever_write_loses_its_reply()
    {
        var write = 0;
        for (var isLost = true; isLost;)
            ClubBook.Run(async club => isLost = await RedactAsync(club, ++write), b => b.Ignore("note").Configure(o => o.Partitions = 1));

        Assert.InRange(write, 5, 100);
    }

    /// <summary>One write takes effect without a reply, and the read that would settle it fails.</summary>
    /// <returns>False if the redaction has fewer writes.</returns>
    private static async Task<bool> RedactAsync(ClubBook club, int writesLeft)
    {
        var (records, note, isAway) = (club.Records, new StreamId("note/1"), false);
        await club.ReopenAsync();
        EventData[] events = [new("note", Encoding.UTF8.GetBytes($$"""{"card":"{{Card}}"}"""))];
        await club.Book.Streams.AppendAsync(note, ExpectedVersion.Any, events, club.NewId());
        records.AfterUpdate = _ =>
            (isAway = --writesLeft == 0) ? throw new InDoubtException(ErrorCode.Unavailable, "No reply.") : Task.CompletedTask;
        records.BeforeRead = () =>
            Interlocked.Exchange(ref isAway, false) ? throw new DaybookException(ErrorCode.Unavailable, "Away.") : Task.CompletedTask;

        await club.Book.Client.Redactions.StartAsync(new(note, [1], [new("card")], "PCI"), () => Task.CompletedTask, default);
        await club.PassAsync(20);

        Assert.Equal(JobState.Idle, club.Book.Jobs.Status().Single(job => job.Name == "removals").State);
        Assert.Empty(await club.SearchAsync(Card));
        return writesLeft <= 0;
    }
}
