using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Postgres;
using Daybook.Releases.Accounts;
using Daybook.Releases.Removals;
using Daybook.Releases.Samples;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Daybook.Releases.Queued;

/// <summary>
/// An outbox of EF Core in SQLite, and one of Npgsql. Each has a dead letter and four waiting rows: two that depend on their order, one
/// with personal data, and one whose given id is already decided.
/// </summary>
internal sealed class OutboxesSample(string folder) : Sample(folder)
{
    /// <summary>The key of the aggregates that each outbox writes to.</summary>
    public static IReadOnlyList<string> Keys { get; } = ["ef", "npgsql"];

    public override IEnumerable<Step> Steps => [Step.Of(1, new Open("bank"))];

    public override Step Next => Step.Of(9000, new Deposit("bank", 1));

    /// <summary>Starts the application with its outboxes. <see cref="Sample.OpenAsync"/> has none, so it leaves the rows alone.</summary>
    public async Task<IHost> StartAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(Postgres!));
        builder.Services.AddDbContext<SampleDb>(options => options.UseSqlite($"Data Source={PathOf("application.db")};Pooling=false"));
        builder.AddDaybook(book => AddHandlers(UseStores(book)).AddOutbox<SampleDb>().AddPostgresOutbox(schema: PostgresDump.Schema));
        var host = builder.Build();
        using (var scope = host.Services.CreateScope())
            await scope.ServiceProvider.GetRequiredService<SampleDb>().Database.EnsureCreatedAsync();
        await host.StartAsync();
        return host;
    }

    protected override DaybookBuilder Builder() => AddHandlers(base.Builder());

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        await PostgresDump.ExecuteAsync(Postgres!,
            $"create schema if not exists {PostgresDump.Schema}; {PostgresOutbox.CreateTableSql(schema: PostgresDump.Schema)}");
        using var host = await StartAsync();
        foreach (var queued in await QueueAsync(host, key => [Funding(key), (new Deposit(key, 7), null)], () => Task.CompletedTask))
            await queued.OutcomeAsync();
        await QueueAsync(host,
            key => [Funding(key), (new Open(key), null), (new Transfer("bank", key, 30), null), (new Place(key, "Ada", "ü", 1), null)],
            () => host.StopAsync());
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in Keys.Append("bank"))
            yield return await book.StateAsync<Account>(key);
        foreach (var letter in await book.DeadLetters.ListAsync())
            yield return $"letter {letter.Reaction} {letter.Stream.Value} {letter.Version.Value}: {letter.Type} as {letter.Id}";
    }

    private static DaybookBuilder AddHandlers(DaybookBuilder builder) =>
        builder.AddHandlers(typeof(AccountHandlers)).AddHandlers(typeof(OrderHandlers));

    private static (object, CommandId?) Funding(string key) => (new Deposit("bank", 100, key), Step.IdOf(key == Keys[0] ? 2 : 3));

    /// <summary>Queues commands in one transaction of each database.</summary>
    private static async Task<List<QueuedCommand>> QueueAsync(
        IHost host, Func<string, (object Command, CommandId? Id)[]> commands, Func<Task> beforeCommit)
    {
        var options = new CommandOptions { User = "clerk", CorrelationId = "request" }.With("channel", "web");
        using var scope = host.Services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<SampleDb>();
        await using var connection = await host.Services.GetRequiredService<NpgsqlDataSource>().OpenConnectionAsync();
        await using var ofNpgsql = await connection.BeginTransactionAsync();
        var queued = commands(Keys[0]).Select(each => db.Enqueue(each.Command, each.Id, options)).ToList();
        foreach (var (command, id) in commands(Keys[1]))
            queued.Add(await ofNpgsql.EnqueueAsync(host.Services.GetRequiredService<IDaybook>(), command, id, options));
        await using var ofContext = await db.Database.BeginTransactionAsync();
        await db.SaveChangesAsync();
        await beforeCommit();
        await ofContext.CommitAsync();
        await ofNpgsql.CommitAsync();
        return queued;
    }
}
