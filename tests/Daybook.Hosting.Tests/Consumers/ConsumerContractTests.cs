using Daybook.Core.Consumers;
using Daybook.Core.Features;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>What holds for every kind of consumer. The differences come from <see cref="ConsumerKind"/>.</summary>
[Integration]
public sealed class ConsumerContractTests
{
    private const string Secret = "4111111111111111";

    public static TheoryData<string> All => Where(_ => true);

    public static TheoryData<string> WithCode => Where(subject => subject.HasCode);

    public static TheoryData<string> Registered => Where(subject => subject.Kind.Has(ConsumerTraits.IsRegistered));

    public static TheoryData<string> RegisteredWithCode =>
        Where(subject => subject.HasCode && subject.Kind.Has(ConsumerTraits.IsRegistered));

    [Theory, MemberData(nameof(All))]
    public async Task No_event_of_a_tenant_arrives_after_its_deletion(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        Assert.DoesNotContain(
            Secret, await AfterRemovalAsync(bed, "north", () => bed.Book.Admin.DeleteTenantAsync("north", PastHeld(bed)).AsTask()));
    }

    /// <summary>A busy thread pool delays the end of a run, for which another partition may be waiting.</summary>
    [Fact, Soak]
    public Task Ordered_reaction_continues_after_many_concurrent_deletions() => Parallel.ForAsync(
        0, Tier.Size(48, 1200), new ParallelOptions { MaxDegreeOfParallelism = 24 },
        async (_, _) => await No_event_of_a_tenant_arrives_after_its_deletion("ordered reaction"));

    [Theory, MemberData(nameof(All))]
    public async Task No_event_of_an_aggregate_arrives_after_its_deletion(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        StreamId[] streams = [new("note/card")];
        Assert.DoesNotContain(
            Secret, await AfterRemovalAsync(bed, null, () => bed.Book.Admin.DeleteAggregatesAsync(streams, PastHeld(bed)).AsTask()));
    }

    [Theory, MemberData(nameof(All))]
    public async Task No_old_value_arrives_after_its_redaction(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        var request = new RedactionRequest(new StreamId("note/card"), [1], [new("text")], "a mistake");
        Assert.DoesNotContain(Secret, await AfterRemovalAsync(bed, null, () => bed.Book.Admin.RedactAsync(request).AsTask()));
    }

    [Fact]
    public async Task Seeded_reader_that_keeps_its_batch_through_a_removal_is_found()
    {
        await using var bed = await new ConsumerBed(new(ConsumerKind.Reader, null, null, BufferAsync), null).RestartAsync();
        Assert.Contains(Secret, await AfterRemovalAsync(bed, "north", () => bed.Book.Admin.DeleteTenantAsync("north").AsTask()));

        static async Task BufferAsync(ConsumerBed bed, CancellationToken stop)
        {
            foreach (var next in await bed.Book.Streams.ReadAllAsync(cancellationToken: stop).ToListAsync(stop))
                await bed.Witness.SeeAsync(next.Deserialize(), stop);
            await Subject.All["reader"].RunAsync!(bed, stop);
        }
    }

    [Theory, MemberData(nameof(WithCode))]
    public async Task Expiry_waits_for_it_or_lets_it_continue(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject, book => book.WithRetention(r => r.Category<Note>(Retention.Last(1))));
        var holds = bed.Subject.Kind.Has(ConsumerTraits.HoldsExpiry);
        var parks = bed.Subject.Kind.Has(ConsumerTraits.StopsAtPoison);
        foreach (var text in (string[])[parks ? Witness.Poison : Witness.Hold, "old", "new"])
            await bed.WriteAsync(text);
        await bed.RestartAsync();
        await (parks ? Task.CompletedTask : bed.HeldAsync());
        if (holds && !parks)
            await bed.StopConsumerAsync();

        await bed.Book.Expiry!.WorkAsync(rests: false, default);

        Assert.Equal(holds || bed.Subject.Kind == ConsumerKind.Timers, // events that set a timer do not expire
            await bed.Book.Streams.ReadAllAsync().AnyAsync(next => next.Deserialize() is Written { Text: "old" }));
        Assert.Equal(holds, bed.Log.Lines.Any(line => line.Contains(" deleted", StringComparison.Ordinal)));
        bed.Witness.Release();
        await (holds ? Task.CompletedTask : bed.SeenAsync("new"));
    }

    [Fact]
    public async Task Failed_timer_does_not_hold_up_the_expiry_of_other_events()
    {
        await using var bed = await ConsumerBed.StartAsync("timers", book => book.WithRetention(r => r.Category<Note>(Retention.Last(1))));
        await bed.WriteAsync(Witness.Poison);
        await Wait.UntilAsync(() => bed.Book.Projections.Status.Any(status => status.ParkedAt is not null), "it parked");
        foreach (var text in (string[])["old", "new"])
            await bed.Book.SendAsync(new Write("b", text, 0, Rings: false), new CommandId(Guid.NewGuid()));
        await bed.RestartAsync();

        await bed.Book.Expiry!.WorkAsync(rests: false, default);

        Assert.False(await bed.Book.Streams.ReadAllAsync().AnyAsync(next => next.Deserialize() is Written { Text: "old" }));
        await bed.RestartAsync();
        await Wait.UntilAsync(() => bed.Book.Projections.Status.Any(status => status.ParkedAt is not null), "the timer was still there");
    }

    [Theory, MemberData(nameof(RegisteredWithCode))]
    public async Task Poison_event_is_reported_and_stops_it_only_if_that_is_declared(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        var poison = await bed.WriteAsync(Witness.Poison);
        await bed.WriteAsync("after", note: bed.Subject.Partitions > 1 ? "a" : "b");
        if (!bed.Subject.Kind.Has(ConsumerTraits.StopsAtPoison))
            await bed.SeenAsync("after");
        else
            await Wait.UntilAsync(() => bed.Book.Projections.Status.Any(status => status.ParkedAt?.Position == poison), "it parked");

        await Wait.UntilAsync(async () => Names(bed, await bed.ProblemsAsync(1)), "it was reported", Wait.Limit);

        if (bed.Subject.Kind.Has(ConsumerTraits.StopsAtPoison))
        {
            Assert.Empty(bed.Seen);
            bed.Book.Projections.Skip(bed.Subject.Name!, poison);
            await bed.SeenAsync("after");
        }
    }

    [Theory, MemberData(nameof(All))]
    public async Task Interruption_during_an_event_loses_nothing(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        string[] texts = ["before", Witness.Hold, "after"];
        foreach (var text in texts)
            await bed.WriteAsync(text);
        await bed.HeldAsync();

        await bed.RestartAsync();
        bed.Witness.Release();

        await Task.WhenAll(texts.Select(text => bed.SeenAsync(text)));
        Assert.Single(bed.Seen, Witness.Hold);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Backlog_larger_than_the_budget_arrives_within_it(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject, book => book.Configure(options => options.MemoryBudget = 16 << 20));
        await bed.WriteAsync(Witness.Hold);
        await bed.WriteManyAsync(200, "large", padding: 30_000);
        await bed.RestartAsync();
        await bed.HeldAsync();

        var account = bed.Book.Engine.Plan.Account;
        Assert.InRange(account.Snapshot().Where(use => use.Share == 0).Sum(use => use.Bytes), 0, account.WorkingBytes);
        bed.Witness.Release();
        await bed.SeenAsync("large", 200);
    }

    [Theory, MemberData(nameof(WithCode))]
    public async Task Its_backlog_does_not_hold_up_another_read_model(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject, book => book.AddProjection<Bystander, JarRow>());
        await bed.WriteManyAsync(1500, Witness.Slow);
        await bed.WriteAsync(Witness.Hold);
        await bed.RestartAsync();
        await bed.SeenAsync(Witness.Slow, bed.Subject.Kind == ConsumerKind.Timers ? 1 : bed.Seen.Count + 1);

        await bed.Book.Projections.WaitForAsync("bystander", await bed.WriteAsync("new")).AsTask().WaitAsync(Wait.Limit);

        Assert.DoesNotContain(Witness.Hold, bed.Seen);
    }

    [Theory, MemberData(nameof(RegisteredWithCode))]
    public async Task Falling_behind_in_bursts_is_reported(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        await bed.WriteAsync(Witness.Hold);
        await bed.HeldAsync();
        Assert.Empty(await bed.ProblemsAsync(0));
        for (var probe = 0; probe < 9; probe++)
        {
            await bed.WriteManyAsync(probe % 3 == 0 ? 5 : 0, "more");
            await bed.ProblemsAsync(9);
        }

        // Timers have no lag: they are late.
        Assert.Matches(bed.Subject.Kind == ConsumerKind.Timers ? "timers" : $"{Subject.Own}.*further behind", await bed.ProblemsAsync());
    }

    [Theory, MemberData(nameof(Registered))]
    public async Task It_can_be_waited_for_and_is_healthy_when_it_has_caught_up(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        var position = await bed.WriteAsync(Witness.Hold);
        await bed.HeldAsync();
        var waiting = bed.Book.Projections.WaitForAsync(bed.Subject.Name!, position).AsTask();

        bed.Witness.Release();
        await waiting.WaitAsync(Wait.Limit);

        await (bed.Subject.Kind == ConsumerKind.Timers ? bed.SeenAsync(Witness.Hold) : Task.CompletedTask);
        Assert.Contains(Witness.Hold, bed.Seen);
        Assert.Empty(await bed.ProblemsAsync(0));
    }

    [Theory, MemberData(nameof(WithCode))]
    public async Task Suspension_waits_for_it_only_if_that_is_declared(string subject)
    {
        await using var bed = await ConsumerBed.StartAsync(subject);
        var holds = bed.Subject.Kind.Has(ConsumerTraits.HoldsSuspension);
        await bed.WriteAsync(holds ? "first" : Witness.Hold);
        await bed.WriteManyAsync(30, Witness.Slow, "north");

        await bed.Book.Admin.SuspendTenantAsync("north").AsTask().WaitAsync(Wait.Limit);

        Assert.Equal(holds, bed.Seen.Count == 31);
    }

    private static TheoryData<string> Where(Func<Subject, bool> applies) => [.. Subject.All.Keys.Where(key => applies(Subject.All[key]))];

    private static bool Names(ConsumerBed bed, string problems) =>
        problems.Contains(bed.Subject.Name!.Split(':')[^1], StringComparison.Ordinal);

    /// <summary>What arrives after a removal that finds the consumer in the middle of a batch.</summary>
    private static async Task<IReadOnlyList<string>> AfterRemovalAsync(ConsumerBed bed, string? tenant, Func<Task> remove)
    {
        await bed.WriteAsync(Witness.Hold);
        await bed.WriteAsync(Secret, "card", tenant);
        await bed.RestartAsync();
        await bed.HeldAsync();
        var removal = remove();
        if (bed.Subject.Kind.Has(ConsumerTraits.HoldsDeletion))
            bed.Witness.Release();
        await removal.WaitAsync(Wait.Limit);
        bed.Witness.Seen.Clear();
        bed.Witness.Release();
        await bed.WriteAsync("end");
        await bed.SeenAsync("end");
        return bed.Seen;
    }

    /// <summary>A consumer that is held throughout a deletion would refuse it.</summary>
    private static RemovalOptions PastHeld(ConsumerBed bed) => new() { Force = !bed.Subject.Kind.Has(ConsumerTraits.HoldsDeletion) };
}
