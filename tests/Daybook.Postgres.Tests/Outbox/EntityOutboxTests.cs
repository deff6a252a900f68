using System.Diagnostics;
using Daybook.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Daybook.Postgres.Tests.Outbox;

[Slow]
public sealed class EntityOutboxTests
{
    [Fact]
    public async Task Commands_of_a_transaction_are_sent_in_order_after_its_commit()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await using var db = club.Open();
        await using var transaction = await db.Database.BeginTransactionAsync();
        var queued = new List<QueuedCommand>();
        foreach (var word in new[] { "abcde", "fghijkl" })
        {
            queued.AddRange(word.Select(letter => db.Enqueue(new Jot("ann", $"{letter}"))));
            db.SaveChanges();
        }
        Assert.Null(await club.TextAsync("ann"));

        await transaction.CommitAsync();

        Assert.Equal(queued[^1].Id, Assert.IsType<Outcome.Accepted>(await queued[^1].OutcomeAsync()).CommandId);
        Assert.Equal("abcdefghijkl", await club.TextAsync("ann"));
        Assert.Empty(await club.RowsAsync());
    }

    [Fact, Soak]
    public async Task Transaction_of_several_pages_keeps_its_order()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await using var db = club.Open();
        var texts = Enumerable.Range(0, 1100).Select(number => $"{number},").ToList();
        texts.ForEach(text => db.Enqueue(new Jot("ann", text)));
        await db.SaveChangesAsync();
        await club.EmptiedAsync();

        Assert.Equal(string.Concat(texts), await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Commands_that_are_rolled_back_cleared_or_left_in_a_pooled_context_are_never_sent()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        QueuedCommand rolledBack, conflicting, unsaved;
        await using (var db = club.Open())
        {
            await using (await db.Database.BeginTransactionAsync())
            {
                rolledBack = db.Enqueue(new Jot("ann", "a"));
                await db.SaveChangesAsync();
            }
            db.Remove(new ClubMember { Id = "nobody" });
            conflicting = db.Enqueue(new Jot("ann", "b"));
            await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());
            Assert.True(await conflicting.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
            db.ChangeTracker.Clear();
            await db.SaveChangesAsync();
            unsaved = db.Enqueue(new Jot("ann", "c"));
        }
        await club.RelayAsync(new Jot("ann", "d"));

        Assert.True(await rolledBack.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
        Assert.Matches("has not been saved", (await Assert.ThrowsAsync<DaybookException>(() => unsaved.OutcomeAsync().AsTask())).Message);
        Assert.Equal("d", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Command_carries_its_tenant_user_correlation_and_trace()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        using var request = new Activity("request").Start();
        QueuedCommand queued;
        using (club.Book.EnterTenant("north"))
            queued = await club.QueueAsync(new Jot("ann", "a"), options: new() { User = "u1", CorrelationId = "c1" });

        Assert.Equal(queued.Id, Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync()).CommandId);
        var sent = Assert.Single(await club.Book.ForTenant("north").Streams.ReadAsync(new("diary/ann")).ToListAsync()).Metadata;
        Assert.Equal(("north", "u1", "c1"), (sent.Tenant, sent.Headers!["daybook.user"], sent.CorrelationId));
        Assert.Matches(request.TraceId.ToString(), sent.TraceParent);
        Assert.Null(await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Outcome_names_a_read_model_that_it_waited_for_in_vain()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var queued = await club.QueueAsync(new Jot("ann", "a"), options: new() { WaitFor = ["missing"] });

        Assert.Equal("missing", Assert.Single(Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync()).Behind!));
    }

    [Fact]
    public async Task Interceptors_can_queue_before_and_after_that_of_the_outbox()
    {
        await using var club = new ClubHost();
        await club.StartAsync(options => options.AddInterceptors(new Greeter()));
        var registered = (DbContextOptions<ClubDb>)club.Services.GetService(typeof(DbContextOptions<ClubDb>))!;
        await using var db = new ClubDb(new DbContextOptionsBuilder<ClubDb>(registered).AddInterceptors(new Greeter()).Options);
        db.SaveChanges();
        await club.EmptiedAsync();

        Assert.Equal("hihi", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Mistakes_throw_before_anything_is_added()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await using var db = club.Open();
        await using var foreign = new ClubDb(new DbContextOptionsBuilder<ClubDb>().UseSqlite("Data Source=:memory:").Options);

        Assert.Equal(ErrorCode.UnknownType, Assert.Throws<DaybookException>(() => db.Enqueue("text")).Code);
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => db.Enqueue(new Jot("", "a"))).Code);
        Assert.Equal(ErrorCode.TooLarge, Assert.Throws<DaybookException>(() => db.Enqueue(new Jot("a", new('a', 5 << 20)))).Code);
        Assert.Matches("AddOutbox<ClubDb>", Assert.Throws<DaybookException>(() => foreign.Enqueue(new Jot("a", "a"))).Message);
        db.Database.SetConnectionString("Data Source=:memory:");
        Assert.Matches("another database", Assert.Throws<DaybookException>(() => db.Enqueue(new Jot("a", "a"))).Message);
        Assert.False(db.ChangeTracker.HasChanges());
    }

    private sealed class Greeter : SaveChangesInterceptor
    {
        public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
        {
            eventData.Context!.Enqueue(new Jot("ann", "hi"));
            return result;
        }
    }
}
