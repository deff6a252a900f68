using Daybook.Core.Features;
using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Subjects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Postgres.Tests.Outbox;

/// <summary>An application with pooled contexts, and a book in a folder. Its database is SQLite unless a test chooses another.</summary>
/// <param name="owner">The application whose standby it is, if any.</param>
internal sealed class ClubHost(ClubHost? owner = null) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = owner?._folder ?? new();
    private readonly MemorySubjectKeyStore _keys = owner?._keys ?? new();
    private IHost? _host;

    public Doorman Doorman { get; } = new();

    /// <summary>Takes effect at the next start.</summary>
    public bool HasOutbox { get; set; } = true;

    public Action<IServiceCollection>? TestServices { get; set; }

    /// <summary>Runs once the tables exist.</summary>
    public Func<Task> BeforeStart { get; set; } = () => Task.CompletedTask;

    public LogLines Log { get; } = new();

    public IServiceProvider Services => _host!.Services;

    public Book Book => Services.GetRequiredService<IBookHost>().Local!;

    public static CommandId NewId() => new(Guid.NewGuid());

    /// <summary>Starts or restarts it.</summary>
    public async Task StartAsync(Action<DbContextOptionsBuilder>? database = null, Action<DaybookBuilder>? book = null)
    {
        await StopAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true }));
        builder.Services.AddSingleton(Doorman).AddPooledDbContextFactory<ClubDb>(options =>
        {
            database?.Invoke(options.ConfigureWarnings(warnings => warnings.Ignore(CoreEventId.ManyServiceProvidersCreatedWarning)));
            if (!options.IsConfigured)
                options.UseSqlite($"Data Source={_folder["club.db"]};Pooling=false");
        });
        builder.AddDaybook(daybook => (book ?? (plain => plain.AddHandlers(typeof(DiaryHandlers))))(
            (HasOutbox ? daybook.AddOutbox<ClubDb>() : daybook)
            .UseEmbedded(_folder["book"]).UseSubjectKeys(_keys).AddBehavior<Doorman>()
            .Configure(options => (options.Partitions, options.RequestTimeout, options.HandlerTimeout) = (2, Wait.Limit, Wait.Limit))));
        TestServices?.Invoke(builder.Services);
        _host = builder.Build();
        await using (var db = Open())
            await db.Database.EnsureCreatedAsync();
        await BeforeStart();
        await _host.StartAsync();
        if (owner is null)
            await Book.ReadyAsync().AsTask().WaitAsync(Wait.Limit);
    }

    public ClubDb Open() => Services.GetRequiredService<IDbContextFactory<ClubDb>>().CreateDbContext();

    public async Task<QueuedCommand> QueueAsync(object command, CommandId? id = null, CommandOptions? options = null)
    {
        await using var db = Open();
        var queued = db.Enqueue(command, id, options);
        await db.SaveChangesAsync();
        return queued;
    }

    public async Task<Outcome> RelayAsync(object command, CommandId? id = null) => await (await QueueAsync(command, id)).OutcomeAsync();

    public async Task<string?> TextAsync(string diary) => (await Book.ReadAsync<Diary>(diary)).State?.Text;

    public async Task<List<string>> RowsAsync()
    {
        await using var db = Open();
        return await db.Database.SqlQuery<string>($"select content from daybook_outbox order by key").ToListAsync();
    }

    public async Task InsertAsync(string key, string content)
    {
        await using var db = Open();
        await db.Database.ExecuteSqlAsync($"insert into daybook_outbox (key, content) values ({key}, {content})");
    }

    public async Task ChangeRowAsync(Func<OutboxEntry, OutboxEntry> change)
    {
        var content = change(OutboxEntry.Parse(Assert.Single(await RowsAsync()))).ToJson();
        await using var db = Open();
        await db.Database.ExecuteSqlAsync($"update daybook_outbox set content = {content}");
    }

    public Task EmptiedAsync() => new BookSettling(Book).WaitAsync(Wait.Limit, default);

    public Task BlockedAsync(string reason) => Wait.UntilAsync(
        () => Book.Jobs.Status().Any(job => job.Name == "outbox-relay" && job.Reason?.Contains(reason, StringComparison.Ordinal) == true),
        $"the relay reported '{reason}'");

    /// <summary>A restart spares the test the pause before the next attempt.</summary>
    public async Task ReleaseAsync(Action<DaybookBuilder>? book = null)
    {
        await StopAsync();
        Doorman.Holds = _ => false;
        await StartAsync(book: book);
        await EmptiedAsync();
    }

    public async Task<DeadLetter> LetterAsync() => Assert.Single(await Book.DeadLetters.ListAsync("outbox"));

    public ValueTask<ReplayResult> ReplayAsync(DeadLetter letter) => Book.DeadLetters.ReplayAsync("outbox", letter.Stream, letter.Version);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        if (owner is null)
            _folder.Dispose();
    }

    private async Task StopAsync()
    {
        using var host = Interlocked.Exchange(ref _host, null);
        await (host?.StopAsync() ?? Task.CompletedTask);
    }
}
