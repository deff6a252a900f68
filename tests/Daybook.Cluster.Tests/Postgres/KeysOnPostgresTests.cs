using Daybook.Embedded;
using Daybook.Postgres.Subjects;
using Daybook.Servers.Debian;
using Daybook.Subjects;
using Daybook.Tiering;

namespace Daybook.Cluster.Tests.Postgres;

/// <summary>The keys of personal data move with a promoted or re-partitioned book, and the tool reads them.</summary>
[Integration]
public sealed class KeysOnPostgresTests(PostgresTest.SharedPostgres shared) : PostgresTest(shared)
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_takes_keys_and_erasures_along_and_folds_personal_data_with_them()
    {
        var (first, second) = (await NewPlaceAsync(), await NewPlaceAsync());
        await using (var book = await OpenAsync(InFolder()))
        {
            await EnrolAsync(book, "ann");
            await EnrolAsync(book, "bob");
            await book.PersonalData.ForgetAsync(new StreamId("patron/bob"));
        }

        Assert.Contains($"copied to the schema '{first.Schema}_keys'",
            await ToolAsync(0, "promote", "--book", Folder["book"], "--to", first.Address), StringComparison.Ordinal);
        await ToolAsync(0, "promote", "--book", first.Address, "--to", second.Address);

        Assert.Contains("ann@example.org", await ShowAsync(0, second, "ann"), StringComparison.Ordinal);
        Assert.Contains("\"email\": null", await ShowAsync(0, second, "bob"), StringComparison.Ordinal);
        Assert.NotNull(Assert.Single(await KeysOf(second).FindAsync(["patron/bob"])).ForgottenAt);
        await ExpectAnnAsync(second.Book());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Running_book_takes_its_keys_along()
    {
        var place = await NewPlaceAsync();
        await using (var book = await OpenAsync(InFolder()))
        {
            await EnrolAsync(book, "ann");
            await book.PromoteAsync(place.Book());
        }

        await ExpectAnnAsync(place.Book());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Repartitioning_takes_the_keys_to_a_schema_and_says_how_to_get_them_into_a_folder()
    {
        var (first, second) = (await NewPlaceAsync(), await NewPlaceAsync());
        await using (var book = await OpenAsync(InFolder()))
        {
            await EnrolAsync(book, "ann");
            await book.RepartitionAsync(first.Book(), partitions: 3);
        }

        Assert.Contains($"copied to the schema '{second.Schema}_keys'",
            await ToolAsync(0, "repartition", "--book", first.Address, "--to", second.Address, "--partitions", "4"),
            StringComparison.Ordinal);
        await ExpectAnnAsync(second.Book(partitions: 4));

        Assert.Contains("subject-keys.db' with 'daybook keys copy'",
            await ToolAsync(0, "repartition", "--book", second.Address, "--to", Folder["back"], "--partitions", "2"),
            StringComparison.Ordinal);
        await ToolAsync(0, "keys", "copy", "--from", second.Address, "--to", Path.Combine(Folder["back"], "subject-keys.db"));
        await ExpectAnnAsync(Purses().UseEmbedded(Folder["back"]));
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(true), InlineData(false)]
    public async Task Key_store_of_the_application_is_neither_read_nor_written(bool isSource)
    {
        var (place, vault) = (await NewPlaceAsync(), new MemorySubjectKeyStore());
        await using (var book = await OpenAsync(isSource ? InFolder().UseSubjectKeys(vault) : InFolder()))
        {
            await EnrolAsync(book, "ann");
            await book.PromoteAsync(isSource ? place.Book() : place.Book().UseSubjectKeys(vault));
        }

        Assert.Contains($"not in the schema '{place.Schema}_keys'", await ShowAsync(2, place, "ann"), StringComparison.Ordinal);
        Assert.Null(await place.SqlAsync($"select 1 from pg_namespace where nspname = '{place.Schema}_keys'"));
        Assert.Equal(isSource ? 1 : 0, (await vault.FindAsync(["patron/ann"])).Count);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Target_with_keys_of_another_book_is_rejected_and_the_book_stays()
    {
        var place = await NewPlaceAsync();
        await KeysOf(place).AddAsync([new SubjectKey("patron/ann", new byte[32])]);
        await using (var book = await OpenAsync(InFolder()))
            await EnrolAsync(book, "ann");

        Assert.Contains("belong to another book", await ToolAsync(2, "promote", "--book", Folder["book"], "--to", place.Address),
            StringComparison.Ordinal);

        Assert.Single(await KeysOf(place).ListAsync(""));
        await ExpectAnnAsync(InFolder());
    }

    private static ValueTask<Book> OpenAsync(DaybookBuilder builder) => builder.AddHandlers(typeof(PatronHandlers)).OpenAsync();

    private static PostgresSubjectKeyStore KeysOf(Place place) => new(place.Server.ConnectionString, $"{place.Schema}_keys");

    private static async Task EnrolAsync(Book book, string name) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Enrol(name, $"{name}@example.org"), new CommandId(Guid.NewGuid())));

    private static async Task ExpectAnnAsync(DaybookBuilder builder)
    {
        await using var book = await OpenAsync(builder);
        Assert.Equal(new Patron("ann@example.org"), (await book.ReadAsync<Patron>("ann")).State);
    }

    private static Task<string> ShowAsync(int code, Place place, string name) =>
        ToolAsync(code, "aggregates", "show", $"patron/{name}", "--book", place.Address, "--app", typeof(Patron).Assembly.Location);

    private DaybookBuilder InFolder() => Purses().UseEmbedded(Folder["book"]);
}

public sealed record Enrol(string Patron, string Email);

[EventType("cluster.enrolled")]
public sealed record Enrolled([PersonalData] string? Email);

public sealed record Patron(string? Email)
{
    public static Patron Create(Enrolled e) => new(e.Email);
}

public static class PatronHandlers
{
    public static Decision Handle(Enrol command, Patron? patron) => Decision.Emit(new Enrolled(command.Email));
}
