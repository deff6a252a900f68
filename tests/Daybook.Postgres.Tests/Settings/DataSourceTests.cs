using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Postgres.Tests.Settings;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class DataSourceTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Slim_data_source_with_arrays_serves_every_kind_of_read_model()
    {
        var database = await postgres.DatabaseAsync();
        await using var source = new NpgsqlSlimDataSourceBuilder(database).EnableArrays().Build();
        await using var book = await KindsBook.StartAsync(
            book => book.UsePostgres(source, o => o with { RequiresFsync = false }), isInPostgres: true);

        await book.SpeakAsync();

        await LostReadModelTests.ExpectAsync(1, () => Sql.QueryAsync(database, LostReadModelTests.Counts), book);
        Assert.Equal("True|True|True", await Sql.QueryAsync(database,
            "select first = '0001-01-01Z', last = '9999-12-31', time between now() - interval '10 minutes' and now() " +
            "from daybook.projection_rows, daybook.projection_events"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("", "EnableArrays")]
    [InlineData(";SSL Mode=Require", "SSL")]
    public async Task Data_source_that_cannot_be_used_names_the_cause_and_is_not_called_unreachable(string settings, string remedy)
    {
        await using var source = new NpgsqlSlimDataSourceBuilder(await postgres.DatabaseAsync() + settings).Build();
        Func<Task>[] uses =
        [
            async () => await new DaybookBuilder().UsePostgres(source).OpenAsync(),
            async () => await new DaybookBuilder().UseMemory().UsePostgresProjections(source).AddProjection<Hearing, Heard>().OpenAsync(),
            async () => await PostgresSubjectKeyStore.Create(source).FindAsync(["ann"]),
        ];

        foreach (var use in uses)
        {
            var error = await Assert.ThrowsAsync<DaybookException>(use);
            Assert.Contains(remedy, error.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("could not be reached", error.Message, StringComparison.Ordinal);
        }
    }
}
