using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Faults;

/// <summary>An operator's cancellation can arrive at any message of a query, and between two queries.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class CancelledBackendTests(SharedPostgres postgres)
{
    [SkippableTheory(typeof(MissingToolException)), Soak, InlineData(true), InlineData(false)]
    public async Task Read_returns_its_document_or_a_transient_error(bool isWholeBook)
    {
        var database = await postgres.DatabaseAsync();
        var builder = isWholeBook
            ? new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(database))
            : new DaybookBuilder().UseMemory().UsePostgresProjections(database);
        await using var book = await builder.AddHandlers(typeof(TalkHandlers)).AddProjection<Hearing, Heard>().OpenAsync();
        var spoken = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Speak("one", "words"), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("heard", spoken.Position);
        await using var admin = await Sql.ConnectAsync(database);
        var (model, failures) = (book.ReadModel<Heard>(), 0);

        var reading = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(ReadAsync)));
        while (!reading.IsCompleted)
        {
            await admin.QueryAsync("select pg_cancel_backend(pid) from pg_stat_activity " +
                "where datname = current_database() and pid <> pg_backend_pid()");
        }

        await reading.WaitAsync(Wait.Limit);

        async Task ReadAsync()
        {
            try
            {
                while (Volatile.Read(ref failures) < 40)
                {
                    if (await Record.ExceptionAsync(async () => Assert.Equal(1, (await model.GetAsync("all"))?.Count)) is not { } error)
                        continue;
                    Assert.True(error is DaybookException { IsTransient: true }, error.ToString());
                    Interlocked.Increment(ref failures);
                }
            }
            finally
            {
                Interlocked.Add(ref failures, 1_000_000); // stops the other readers
            }
        }
    }
}
