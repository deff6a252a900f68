using System.Transactions;
using Daybook.EntityFrameworkCore;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Outbox.Faults;

/// <summary>Retries that do not clear the change tracker, so that they see the changes of the failed attempt.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class OutboxRetryTests(SharedPostgres postgres)
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(Scope.Save), InlineData(Scope.Explicit), InlineData(Scope.Ambient)]
    public async Task Command_follows_the_changes_of_its_attempt_or_the_retry_throws(Scope scope)
    {
        var database = await postgres.DatabaseAsync();
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure(3, TimeSpan.Zero, null)));

        await CheckAsync("pay cut", "pay", isPaid: true);
        await CheckAsync("add save pay cut", "add save pay", isPaid: true);
        await CheckAsync("pay cut", "reload add", isPaid: false);
        await CheckAsync("add pay cut", "reload", isPaid: false, throws: true);
        await CheckAsync("add pay cut", "reload pay", isPaid: true);
        await CheckAsync("pay throw", "pay", isPaid: scope == Scope.Save, throws: scope != Scope.Save);
        await CheckAsync("add pay cut", "reload save pay", isPaid: scope != Scope.Save, throws: scope == Scope.Save);
        await CheckAsync("add pay cut", "clear pay", isPaid: true);

        async Task CheckAsync(string first, string retry, bool isPaid, bool throws = false)
        {
            var (id, attempts) = (ClubHost.NewId(), 0);
            await using var db = club.Open();
            var name = db.Add(new Customer($"{id.Value}")).Entity.Id;
            await db.SaveChangesAsync();
            var error = await Record.ExceptionAsync(() =>
                db.Database.CreateExecutionStrategy().ExecuteAsync(() => AttemptAsync(db, scope, id, ++attempts == 1 ? first : retry)));
            await club.EmptiedAsync();

            Assert.Matches(throws ? "ChangeTracker.Clear" : "^$", error is null ? "" : $"{first}, {retry}: {error}");
            Assert.Equal(isPaid, await db.Customers.AnyAsync(each => each.Id == name && each.HasPaid));
            Assert.Equal(isPaid ? "paid" : null, await club.TextAsync(name));
        }
    }

    private static async Task AttemptAsync(ClubDb db, Scope scope, CommandId id, string steps)
    {
        using var ambient = scope == Scope.Ambient ? new TransactionScope(TransactionScopeAsyncFlowOption.Enabled) : null;
        await using var transaction = scope == Scope.Explicit ? await db.Database.BeginTransactionAsync() : null;
        foreach (var step in steps.Split(' '))
            await StepAsync(db, id, step);
        await db.SaveChangesAsync();
        await (transaction?.CommitAsync() ?? Task.CompletedTask);
        ambient?.Complete();
    }

    private static async Task StepAsync(ClubDb db, CommandId id, string step)
    {
        var customer = (await db.Customers.FindAsync($"{id.Value}"))!;
        if (step == "pay" && !customer.HasPaid)
        {
            db.Enqueue(new Jot(customer.Id, "paid"), id);
            customer.HasPaid = true;
        }
        if (step == "clear")
            db.ChangeTracker.Clear();
        await (step switch
        {
            "add" => db.AddAsync(new ClubMember { Id = $"{Guid.NewGuid()}" }).AsTask(),
            "save" => db.SaveChangesAsync(),
            "reload" => db.Entry(customer).ReloadAsync(),
            "cut" => db.Database.ExecuteSqlRawAsync("select pg_terminate_backend(pg_backend_pid())"),
            "throw" => throw new TimeoutException(),
            _ => Task.CompletedTask,
        });
    }
}
