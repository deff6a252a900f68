using Daybook.Core.Tests.Remote;
using Daybook.Memory;
using Daybook.Subjects;
using Daybook.Testing;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Tenants;

/// <summary>Tenants are listed, suspended and resumed.</summary>
public sealed class TenantSuspensionTests
{
    private static readonly Join s_ann = new("ann", "ann@example.org", "red");

    [Fact]
    public void List_has_each_tenant_once_however_many_streams_it_has() => ClubBook.Run(async club =>
    {
        await Task.WhenAll(Enumerable.Range(0, 1_500).Select(i => club.AcceptAsync(club.North, new Join($"m{i}", $"{i}", $"s{i}"))));
        await club.ReopenAsync();
        await club.AcceptAsync(club.Other, s_ann);
        await club.AcceptAsync(club.Book.ForTenant("North"), new Note("s", "ann", "text"));
        await club.AcceptAsync(club.Book, s_ann with { Member = "south/ann" });
        await club.Book.Admin.SuspendTenantAsync("north-2");

        var tenants = await club.Book.Admin.ListTenantsAsync();

        Assert.Equal(["North Active", "north Active", "north-2 Suspended"], tenants.Select(each => $"{each.Name} {each.State}"));
    });

    [Fact]
    public void Suspended_tenant_is_read_only_across_a_restart_and_loses_nothing() => ClubBook.Run(async club =>
    {
        var (done, refused) = (club.NewId(), club.NewId());
        await club.AcceptAsync(club.North, s_ann, new Promise("ann", 100, InSeconds: 60));
        await club.AcceptAsync(club.Other, s_ann, new Promise("ann", 10, InSeconds: 70));
        var outcome = await club.North.SendAsync(new Reward("ann", 1), done);
        await club.Book.Admin.SuspendTenantAsync("north");
        await club.ReopenAsync();
        await club.PassAsync(120);

        await ClubBook.FailsAsync(ErrorCode.TenantSuspended, club.North.SendAsync(new Reward("ann", 2), refused).AsTask());
        await ClubBook.FailsAsync(ErrorCode.TenantSuspended,
            club.North.Streams.AppendAsync(new("log/1"), default, new EventData[] { new("a", "{}"u8.ToArray()) }, club.NewId()).AsTask());
        Assert.Equal(outcome, await club.North.SendAsync(new Reward("ann", 1), done));
        Assert.Equal([1, 10], await ClubBook.PointsAsync("ann", club.North, club.Other));
        Assert.DoesNotContain(club.Book.Projections.Status, status => status.Error is not null);

        await club.Book.Admin.ResumeTenantAsync("north");
        Assert.IsType<Outcome.Accepted>(await club.North.SendAsync(new Reward("ann", 2), refused));
        await club.PassAsync(5);
        Assert.Equal([103, 10], await ClubBook.PointsAsync("ann", club.North, club.Other));
    });

    [Fact]
    public void Suspension_ends_when_the_reactions_have_sent_their_commands() => ClubBook.Run(async club =>
    {
        var members = Enumerable.Range(0, 30).Select(i => $"m{i}").ToList();
        await Task.WhenAll(members.Select(member => club.AcceptAsync(club.North, new Join(member, member, member))));

        await club.Book.Admin.SuspendTenantAsync("north");

        foreach (var member in members)
            Assert.Equal([1], await ClubBook.PointsAsync(member, club.North));
    }, book => book.AddReaction<Welcome>());

    [Fact]
    public async Task Book_settles_while_a_suspended_tenant_has_an_overdue_timer()
    {
        var clock = new ManualTime();
        await using var book = await new DaybookBuilder().UseLedgers(_ => new(new MemoryLedgerStore()))
            .UseCoordinator(_ => new(new MemoryCoordinator())).UseSubjectKeys(new MemorySubjectKeyStore()).AddHandlers(typeof(ClubHandlers))
            .AddTimers().OpenAsync(time: clock);
        await book.ForTenant("north").SendAsync(s_ann, CommandId.From("test", "join"));
        await book.ForTenant("north").SendAsync(new Promise("ann", 5, InSeconds: 1), CommandId.From("test", "promise"));
        await book.Admin.SuspendTenantAsync("north");
        clock.Advance(TimeSpan.FromSeconds(2));

        await book.WaitUntilSettledAsync();
        Assert.Equal([0], await ClubBook.PointsAsync("ann", book.ForTenant("north")));
        await book.Admin.ResumeTenantAsync("north");
        await book.WaitUntilSettledAsync();
        Assert.Equal([5], await ClubBook.PointsAsync("ann", book.ForTenant("north")));
    }

    [Fact]
    public void Wrong_name_or_scope_changes_nothing() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);
        var admin = club.Book.Admin;
        Func<string, ValueTask>[] calls =
            [n => admin.SuspendTenantAsync(n), n => admin.ResumeTenantAsync(n), n => admin.DeleteTenantAsync(n)];

        string[] names = ["North", "nort", "", "north/"];
        foreach (var (call, name) in calls.SelectMany(call => names.Select(name => (call, name))))
            await ClubBook.FailsAsync(ErrorCode.InvalidArgument, RunAsync(call, name));
        using (club.Book.EnterTenant("north"))
            await ClubBook.FailsAsync(ErrorCode.InvalidArgument, RunAsync(calls[2], "north"));

        Assert.Equal(new TenantStatus { Name = "north" }, Assert.Single(await admin.ListTenantsAsync()));

        static async Task RunAsync(Func<string, ValueTask> call, string name) => await call(name);
    });

    [Fact]
    public async Task Orders_from_one_process_hold_in_all()
    {
        var keys = new MemorySubjectKeyStore();
        await using var processes = await TwoProcesses.StartAsync(typeof(ClubHandlers), typeof(ClubHandlers), b => b.UseSubjectKeys(keys));
        var members = Enumerable.Range(0, 2).Select(partition => Enumerable.Range(0, 99).Select(i => $"m{i}")
            .First(key => processes[0].Client.Partitions.Map.Of(new StreamId($"member/@tenant:north/{key}")).Value == partition))
            .ToList();
        foreach (var member in members)
            await processes[0].ForTenant("north").SendAsync(new Join(member, member, "red"), CommandId.From("join", member));

        await processes[1].Admin.SuspendTenantAsync("north");
        await Task.WhenAll(Rewards().Select(sent => ClubBook.FailsAsync(ErrorCode.TenantSuspended, sent)));
        await processes[0].Admin.ResumeTenantAsync("north");
        Assert.All(await Task.WhenAll(Rewards()), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        await processes[1].Admin.DeleteTenantAsync("north");
        await Task.WhenAll(Rewards().Select(sent => ClubBook.FailsAsync(ErrorCode.TenantDeleted, sent)));
        Assert.Empty(await processes[0].Streams.StreamsAsync("member").ToListAsync());

        IEnumerable<Task<Outcome>> Rewards() => Enumerable.Range(0, 2).SelectMany(process => members.Select(member =>
            processes[process].ForTenant("north").SendAsync(new Reward(member, 1), new CommandId(Guid.NewGuid())).AsTask()));
    }
}
