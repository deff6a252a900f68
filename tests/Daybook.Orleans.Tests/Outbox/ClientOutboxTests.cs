using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Orleans.Silo;
using Daybook.Postgres;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Outbox;

public sealed record SignVisit(string Visit, [property: PersonalData] string? Name);

public static class SignatureHandlers
{
    public static Decision Handle(SignVisit c, Visit visit) => Decision.Emit(new VisitStamped(c.Name?.Length ?? 0));
}

[Soak]
public sealed class ClientOutboxTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Client_without_keys_queues_personal_data_and_gets_outcomes_from_the_silo_that_relays()
    {
        await using var server = await PostgresServer.StartAsync();
        using var ports = new FreePorts();
        var (port, gateway) = (ports.Take(), ports.Take());
        var (siloBuilder, clientBuilder) = (NewHost(server), NewHost(server));
        siloBuilder.UseOrleans(orleans => orleans.UseLocalhostClustering(port, gateway));
        siloBuilder.AddDaybook(book => Register(book)
            .UsePostgres(server.ConnectionString, o => o with { RequiresFsync = false }).OnSilos());
        clientBuilder.UseOrleansClient(orleans => orleans.UseLocalhostClustering(gateway));
        clientBuilder.AddDaybookClient(book => Register(book));
        using IHost silo = siloBuilder.Build(), client = clientBuilder.Build();
        await using var scope = client.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<VisitsDb>().Database.EnsureCreatedAsync();
        try
        {
            await silo.StartAsync().WaitAsync(Wait.Limit);
            await client.StartAsync().WaitAsync(Wait.Limit);
            await QueueAsync(scope.ServiceProvider);
        }
        finally
        {
            await client.StopAsync();
            await silo.StopAsync();
        }
    }

    private static async Task QueueAsync(IServiceProvider client)
    {
        var (db, letters) = (client.GetRequiredService<VisitsDb>(), client.GetRequiredService<IDeadLetters>());
        await using var transaction = await db.Database.BeginTransactionAsync();
        var early = db.Enqueue(new SignVisit("v", "Annabel"));
        var (accepted, rejected) = (db.Enqueue(new StampVisit("v", 1)), db.Enqueue(new StampVisit("v", 0)));
        await db.SaveChangesAsync();
        var rows = await db.Database.SqlQuery<string>($"select content from entity_outbox").ToListAsync();
        Assert.Equal(3, rows.Count(row => !row.Contains("Annabel", StringComparison.Ordinal)));
        Assert.All(rows, row => Assert.Contains("\"book\":", row, StringComparison.Ordinal));
        await transaction.CommitAsync();

        Assert.True(await early.OutcomeAsync() is Outcome.Rejected { Reason: "not-found" });
        Assert.IsType<Outcome.Accepted>(await accepted.OutcomeAsync());
        Assert.IsType<Outcome.Rejected>(await rejected.OutcomeAsync());
        Assert.True(await rejected.DismissAsync());
        var letter = Assert.Single(await letters.ListAsync("outbox"));
        Assert.True((await letters.ReplayAsync("outbox", letter.Stream, letter.Version)).Succeeded);
        Assert.Equal("17", (await client.GetRequiredService<IDaybook>().ReadAsync<Visit>("v")).State?.Stamps);
    }

    private static HostApplicationBuilder NewHost(PostgresServer server)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<VisitsDb>(options => options.UseNpgsql(server.ConnectionString));
        return builder;
    }

    private static DaybookBuilder Register(DaybookBuilder book) => book.AddHandlers(typeof(VisitHandlers)).AddOutbox<VisitsDb>()
        .AddHandlers(typeof(SignatureHandlers)).Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit);
}
