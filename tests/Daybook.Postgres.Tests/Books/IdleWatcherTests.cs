using Daybook.Postgres.Tests.Ledgers;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Books;

/// <summary>What watchers cost a PostgreSQL that has the book and its read models.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class IdleWatcherTests(SharedPostgres postgres)
{
    private const int Watchers = 1000;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Thousand_idle_watchers_add_no_statement_and_a_change_is_read_only_for_its_own()
    {
        var database = await postgres.DatabaseAsync();
        var options = new PostgresOptions { ConnectionString = database, Schema = "watched", RequiresFsync = false };
        await using var book = await new DaybookBuilder().UsePostgres(options)
            .AddHandlers(typeof(TalkHandlers)).AddProjection<Hearing, Heard>().Configure(o => o.Partitions = 2).OpenAsync();
        await book.SendAsync(new Speak("first", "words"), new CommandId(Guid.NewGuid()));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TalkBook.Limit);
        var model = book.ReadModel<Heard>();
        var watches = Enumerable.Range(0, Watchers).Select(i => model.WatchAsync($"talk/{i}").GetAsyncEnumerator(stop.Token)).ToList();
        await Task.WhenAll(watches.Select(watch => watch.MoveNextAsync().AsTask()));
        var changes = watches.ConvertAll(watch => watch.MoveNextAsync().AsTask());

        using var statements = new Statements(options);
        await RenewalsAsync(statements);
        Assert.Empty(OfEventsAndDocuments(statements));

        await book.SendAsync(new Speak("7", "words"), new CommandId(Guid.NewGuid()));
        Assert.True(await changes[7]);
        Assert.Equal(new Heard(1), watches[7].Current);
        await RenewalsAsync(statements);
        Assert.InRange(OfEventsAndDocuments(statements).Count, 1, 10);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(changes));
    }

    /// <summary>The others are those that every idle book repeats, for its lease and its status.</summary>
    private static List<string> OfEventsAndDocuments(Statements statements) =>
    [
        .. statements.Texts.Where(text =>
            text.Contains("projection_heard", StringComparison.Ordinal) || text.Contains(".entries", StringComparison.Ordinal)),
    ];

    private static async Task RenewalsAsync(Statements statements)
    {
        var before = Renewals();
        await Wait.UntilAsync(() => Renewals() >= before + 5, "the lease was renewed");

        int Renewals() => statements.Texts.Count(text => text.Contains(".renew(", StringComparison.Ordinal));
    }
}
