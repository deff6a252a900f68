using System.Text;
using Daybook.Core.Partition;
using Daybook.EntityFrameworkCore;
using Daybook.Servers;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Daybook.Postgres.Tests.Outbox;

[Slow]
public sealed class OutboxSetupTests
{
    [Fact]
    public async Task Commands_can_be_seeded_before_the_start_into_a_replaced_database()
    {
        using var folder = new TemporaryFolder();
        await using var club = new ClubHost();
        club.TestServices = services => services.RemoveAll<IDbContextOptionsConfiguration<ClubDb>>()
            .AddPooledDbContextFactory<ClubDb>(options => options.UseSqlite($"Data Source={folder["test.db"]};Pooling=false"));
        QueuedCommand? seeded = null;
        club.BeforeStart = async () =>
        {
            seeded = await club.QueueAsync(new Jot("ann", "a"));
            Assert.Throws<DaybookException>(() => club.Book);
            club.Doorman.Holds = _ => true;
            await club.QueueAsync(new Sign("ann", "Annabel"));
            Assert.DoesNotMatch("Annabel", string.Concat(await club.RowsAsync()));
            club.Doorman.Holds = _ => false;
        };

        await club.StartAsync();
        await club.EmptiedAsync();

        Assert.IsType<Outcome.Accepted>(await seeded!.OutcomeAsync());
        Assert.Equal("a7", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Outcome_can_be_awaited_before_the_start_but_not_after_the_stop()
    {
        await using var club = new ClubHost();
        club.BeforeStart = async () => Assert.IsType<Outcome.Accepted>(await club.RelayAsync(new Jot("ann", "a")));
        await club.StartAsync();
        var queued = await club.QueueAsync(new Jot("bob", "b"));
        await club.StartAsync();

        Assert.Equal("aa", await club.TextAsync("ann"));
        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => queued.OutcomeAsync().AsTask())).Code);
    }

    [Fact]
    public async Task Shared_connection_is_refused_only_when_a_command_is_queued()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseSqlite(connection));
        await club.EmptiedAsync();

        Assert.Matches("one connection", (await Assert.ThrowsAsync<DaybookException>(() => club.QueueAsync(new Jot("a", "a")))).Message);
    }

    [Fact]
    public async Task Another_book_leaves_a_row_alone_until_it_adopts_it()
    {
        await using var club = new ClubHost { Doorman = { Holds = _ => true } };
        await club.StartAsync();
        await club.QueueAsync(new Jot("ann", "a"));
        var former = club.Book.Storage.Value!.Id;
        var record = await club.Book.Storage.Value.Coordinator.ReadAsync("features/outbox-books");
        Assert.Equal($$"""{"format":1,"names":["{{former}}"]}""", Encoding.UTF8.GetString(record!.Value.Span));

        await club.ReleaseAsync(book => book.AddHandlers(typeof(DiaryHandlers)).UseMemory());
        await club.BlockedAsync($"another book, {former}");
        await club.RelayAsync(new Jot("ann", "b"));
        await club.Book.Admin.AdoptOutboxRowsAsync(former);

        await Wait.UntilAsync(async () => await club.TextAsync("ann") == "ba", "the row was adopted");
    }

    [Fact]
    public async Task Command_keeps_its_conditions_and_members_or_is_refused()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var exists = new CommandOptions { ExpectedVersion = VersionConditions.NoneOf([0]), RequestHash = 7 };
        var (share, id) = (new Share("ann", "bob", "a"), ClubHost.NewId());

        Assert.IsType<Outcome.Conflict>(await (await club.QueueAsync(new Jot("ann", "x"), null, exists)).OutcomeAsync());
        Assert.Matches("Share.Note", (await Assert.ThrowsAsync<DaybookException>(() => club.QueueAsync(share with { Note = 1 }))).Message);
        await Assert.ThrowsAsync<DaybookException>(() => club.QueueAsync(share, null, exists));
        await club.RelayAsync(share);
        await (await club.QueueAsync(new Jot("ann", "b"), id, exists)).OutcomeAsync();

        Assert.IsType<Outcome.Accepted>(await club.Book.SendAsync(new Jot("ann", "a retry of the same request"), id, exists));
        Assert.Equal("ab", await club.TextAsync("ann"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Id_of_an_unsaved_command_is_refused_for_another_and_one_that_is_never_saved_is_logged(bool isPooled)
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var (id, forgotten) = (ClubHost.NewId(), ClubHost.NewId());
        await using (var db = isPooled ? club.Open() : new(club.Services.GetRequiredService<DbContextOptions<ClubDb>>()))
        {
            var repeated = db.Enqueue(new Jot("ann", "a"), id);
            Assert.Equal(ErrorCode.CommandIdReused, Assert.Throws<DaybookException>(() => db.Enqueue(new Jot("ann", "x"), id)).Code);
            db.Enqueue(new Jot("ann", "a"), id);
            Assert.Equal(1, await db.SaveChangesAsync());
            Assert.IsType<Outcome.Accepted>(await repeated.OutcomeAsync());
            db.Enqueue(new Jot("ann", "y"), forgotten);
        }

        Assert.Equal("a", await club.TextAsync("ann"));
        Assert.Matches($"{forgotten.Value}", Assert.Single(club.Log.Lines, line => line.Contains("never saved", StringComparison.Ordinal)));
    }
}
