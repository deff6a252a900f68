using Daybook.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using ShopDb = Daybook.Postgres.Tests.Outbox.ClubDb;

namespace Daybook.Postgres.Tests.Outbox.Faults;

public sealed record OpenWallet(string Wallet);

public static class WalletHandlers
{
    public static Decision Handle(OpenWallet c, [KeyedBy("Wallet")] Diary? diary) => Decision.Emit(new DiaryNoted("opened"));
}

/// <summary>The code of docs/build/outbox.md. A test compares the two.</summary>
internal static class ManualExamples
{
    public static async Task<bool> PostAsync(string id, ShopDb db, CancellationToken token)
    {
        db.Add(new Customer(id));
        var queued = db.Enqueue(new OpenWallet(id));
        await db.SaveChangesAsync(token);
        return await queued.OutcomeAsync(token) is Outcome.Accepted;   // waiting is optional
    }

    public static Task OpenWithRetriesAsync(ShopDb db, string customer)
    {
        var id = new CommandId(Guid.CreateVersion7());
        return db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            db.ChangeTracker.Clear();
            await using var transaction = await db.Database.BeginTransactionAsync();
            db.Enqueue(new OpenWallet(customer), id);
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        });
    }

    public static async Task<Outcome> OpenWithNpgsqlAsync(NpgsqlConnection connection, IDaybook book, string customer)
    {
        await using var transaction = await connection.BeginTransactionAsync();
        // your own statements
        var queued = await transaction.EnqueueAsync(book, new OpenWallet(customer));
        await transaction.CommitAsync();
        return await queued.OutcomeAsync();
    }
}
