using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Projections;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>The part of the contract of consumers that is about pauses and rewinds.</summary>
[Integration]
public sealed class PauseContractTests
{
    public static TheoryData<string> Pausable => [.. Subject.All.Where(each => CanBePaused(each.Value)).Select(each => each.Key)];

    public static TheoryData<string> Others =>
        [.. Subject.All.Where(each => each.Value.Name is not null && !CanBePaused(each.Value)).Select(each => each.Key)];

    [Theory, MemberData(nameof(Pausable))]
    public async Task Paused_it_gets_nothing_is_reported_and_holds_back_retention(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject, book => book.WithRetention(r => r.Category<Note>(Retention.Last(1))));
        var name = bed.Subject.Name!;
        var before = await bed.WriteAsync("before");
        await bed.Book.Projections.WaitForAsync(name, before).AsTask().WaitAsync(Wait.Limit);

        await bed.Book.Admin.PauseConsumerAsync(name, "Ticket 7").AsTask().WaitAsync(Wait.Limit);
        await AssertRefusedAsync(await bed.WriteAsync("old"));
        await bed.RestartAsync();
        await AssertRefusedAsync(await bed.WriteAsync("new"));
        await bed.Book.Projections.WaitForAsync(name, before).AsTask().WaitAsync(Wait.Limit);
        await bed.Book.Expiry!.WorkAsync(rests: false, default);
        await Wait.UntilAsync(() => bed.Book.Projections.Status.All(status => status.State == ProjectionState.Paused), "it was paused");

        Assert.Equal(["before"], bed.Seen);
        await bed.ProblemsAsync(120); // a job of the restart that is still running looks stalled until it ends
        await Wait.UntilAsync(async () => !(await bed.ProblemsAsync(0)).Contains("job ", StringComparison.Ordinal), "no job is stalled");
        Assert.Matches($@"^consumer {name} has been paused since .* \(Ticket 7\)[^\n]*$", await bed.ProblemsAsync(0));
        await bed.Book.Admin.ResumeConsumerAsync(name).AsTask().WaitAsync(Wait.Limit);
        await bed.Book.Projections.WaitForAsync(name, await bed.WriteAsync("after")).AsTask().WaitAsync(Wait.Limit);
        Assert.Equal(["before", "old", "new", "after"], bed.Seen);
        Assert.DoesNotContain("paused", await bed.ProblemsAsync(0), StringComparison.Ordinal);

        async Task AssertRefusedAsync(Position position)
        {
            var waiting = bed.Book.Projections.WaitForAsync(name, position).AsTask().WaitAsync(Wait.Limit);
            Assert.Contains("paused", (await Assert.ThrowsAsync<DaybookException>(() => waiting)).Message, StringComparison.Ordinal);
        }
    }

    [Theory, MemberData(nameof(Pausable))]
    public async Task Pause_during_an_event_loses_nothing(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        await bed.WriteAsync(Witness.Hold);
        await bed.HeldAsync();

        var pausing = bed.Book.Admin.PauseConsumerAsync(bed.Subject.Name!).AsTask();
        await Wait.UntilAsync(() => bed.Book.Engine.Progress.Pauses.IsPaused(bed.Subject.Name!), "the owner knew");
        if (bed.Subject.Kind == ConsumerKind.Projection) // the code of documents has no token
            bed.Witness.Release();
        await pausing.WaitAsync(Wait.Limit);
        Assert.False(bed.Witness.IsHeld);

        bed.Witness.Release();
        await bed.WriteAsync("after");
        await bed.Book.Admin.ResumeConsumerAsync(bed.Subject.Name!).AsTask().WaitAsync(Wait.Limit);
        await bed.SeenAsync("after");
        Assert.Equal([Witness.Hold, "after"], bed.Seen.Distinct());
    }

    [Theory, MemberData(nameof(Pausable))]
    public async Task Change_of_a_tenant_that_waits_for_it_fails_until_it_is_resumed(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        await bed.Book.Admin.PauseConsumerAsync(bed.Subject.Name!);
        await bed.WriteAsync("secret", tenant: "north");

        Assert.Contains("paused", (await Assert.ThrowsAsync<DaybookException>(ChangeAsync)).Message, StringComparison.Ordinal);
        await bed.Book.Admin.ResumeConsumerAsync(bed.Subject.Name!);
        await ChangeAsync();

        Task ChangeAsync() => bed.Subject.Kind.Has(ConsumerTraits.HoldsDeletion)
            ? bed.Book.Admin.DeleteTenantAsync("north").AsTask().WaitAsync(Wait.Limit)
            : bed.Book.Admin.SuspendTenantAsync("north").AsTask().WaitAsync(Wait.Limit);
    }

    [Theory, MemberData(nameof(Pausable))]
    public async Task Only_a_reaction_can_be_rewound(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        var name = bed.Subject.Name!;
        await bed.WriteAsync("first");
        var second = await bed.WriteAsync("second");
        await bed.Book.Projections.WaitForAsync(name, second).AsTask().WaitAsync(Wait.Limit);
        await bed.Book.Admin.PauseConsumerAsync(name);
        var previewing = bed.Book.Admin.PreviewRewindAsync(name, second).AsTask();
        var isReaction = bed.Subject.Kind == ConsumerKind.Reaction;

        if (isReaction)
            await bed.Book.Admin.RewindReactionAsync(await previewing);
        else
            await Assert.ThrowsAsync<DaybookException>(() => previewing);
        await bed.RestartAsync();
        await bed.Book.Admin.ResumeConsumerAsync(name);
        await bed.Book.Projections.WaitForAsync(name, await bed.WriteAsync("third")).AsTask().WaitAsync(Wait.Limit);

        Assert.Equal(isReaction ? "first second second third" : "first second third", string.Join(' ', bed.Seen));
    }

    [Theory, MemberData(nameof(Others))]
    public async Task Any_other_refuses_a_pause(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => bed.Book.Admin.PauseConsumerAsync(bed.Subject.Name!).AsTask());

        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
        await bed.WriteAsync("after");
        await bed.SeenAsync("after");
    }

    private static bool CanBePaused(Subject subject) => subject.HasCode && subject.Kind.Has(ConsumerTraits.CanBePaused);
}
