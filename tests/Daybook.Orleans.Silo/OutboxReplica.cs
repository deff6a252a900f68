using System.Data.Common;
using System.Net;
using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Daybook.Orleans.Silo;

/// <summary>A replica that writes visits until it is killed: a row and three commands in each transaction, through both outboxes.</summary>
public sealed class OutboxReplica(IDaybook book, NpgsqlDataSource source, IDbContextFactory<VisitsDb> contexts)
{
    public const string Mode = "outbox";

    /// <summary>The ids of these visits end with it. They have a further command, which is rejected.</summary>
    public const string Unlucky = "00";

    public static IHost Build(string database, bool hasBug = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(database))
            .AddPooledDbContextFactory<VisitsDb>(options => options.UseNpgsql(database));
        builder.AddDaybook(book => (hasBug ? book.AddBehavior<UnstableIds>() : book)
            .UsePostgres(database, options => options with { RequiresFsync = false })
            .OnReplicas(options => options.Address = IPAddress.Loopback)
            .Configure(options => options.HandlerTimeout = TimeSpan.FromMinutes(1))
            .AddHandlers(typeof(VisitHandlers)).AddOutbox<VisitsDb>().AddPostgresOutbox());
        return builder.Build();
    }

    public static async Task RunAsync(string database)
    {
        using var host = Build(database, Environment.GetEnvironmentVariable("DAYBOOK_OUTBOX_BUG") is not null);
        await host.StartAsync();
        Console.WriteLine("started");
        var replica = ActivatorUtilities.CreateInstance<OutboxReplica>(host.Services);
        await await Task.WhenAny([host.WaitForShutdownAsync(), .. Enumerable.Range(0, 6).Select(replica.WorkAsync)]);
    }

    private static IEnumerable<StampVisit> CommandsOf(string visit) =>
        from number in visit.EndsWith(Unlucky, StringComparison.Ordinal) ? [1, 0, 2, 3] : (int[])[1, 2, 3]
        select new StampVisit(visit, number);

    /// <summary>Holds the transaction open, so that later ones overtake it.</summary>
    private static async Task<bool> ShouldCommitAsync()
    {
        await Task.Delay(Random.Shared.Next(100) == 0 ? 4000 : Random.Shared.Next(60));
        return Random.Shared.Next(5) > 0;
    }

    private async Task WorkAsync(int worker)
    {
        while (true)
        {
            var (visit, queued) = ($"{Guid.NewGuid():N}", new List<QueuedCommand>());
            await SurviveAsync(worker % 2 == 0 ? WriteWithEntitiesAsync(visit, queued) : WritePlainlyAsync(visit, queued));
            if (worker < 2 && queued.Count > 0)
                await SurviveAsync(RecordAsync(visit, queued[0]));
        }

        static async Task SurviveAsync(Task work)
        {
            try
            {
                await work;
            }
            catch (Exception e) when (e is DbException or DbUpdateException or InvalidOperationException or DaybookException or IOException)
            {
                await Task.Delay(100);
            }
        }
    }

    private async Task WriteWithEntitiesAsync(string visit, List<QueuedCommand> queued)
    {
        await using var db = await contexts.CreateDbContextAsync();
        await using var transaction = await db.Database.BeginTransactionAsync();
        await db.Database.ExecuteSqlAsync($"insert into visits values ({visit})");
        foreach (var some in CommandsOf(visit).Chunk(2))
        {
            queued.AddRange(some.Select(command => db.Enqueue(command)));
            await db.SaveChangesAsync();
        }
        if (await ShouldCommitAsync())
            await transaction.CommitAsync();
    }

    private async Task WritePlainlyAsync(string visit, List<QueuedCommand> queued)
    {
        await using var connection = await source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var insert = new NpgsqlCommand($"insert into visits values ('{visit}')", connection);
        await insert.ExecuteNonQueryAsync();
        foreach (var command in CommandsOf(visit))
            queued.Add(await transaction.EnqueueAsync(book, command));
        if (await ShouldCommitAsync())
            await transaction.CommitAsync();
    }

    private async Task RecordAsync(string visit, QueuedCommand queued)
    {
        if (await queued.OutcomeAsync() is not Outcome.InDoubt and var outcome)
        {
            await using var insert = source.CreateCommand($"insert into verdicts values ('{visit}', {outcome is Outcome.Accepted})");
            await insert.ExecuteNonQueryAsync();
        }
    }
}
