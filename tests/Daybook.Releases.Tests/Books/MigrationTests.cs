using System.Text.Json;
using Daybook.Embedded;
using Daybook.Embedded.Store;
using Daybook.Embedded.Subjects;
using Daybook.Projections;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>The first start of this version on a book below level 0.6.0.</summary>
public sealed class MigrationTests
{
    public static TheoryData<string, string> Books => Unmigrated(InFolders);

    /// <summary>The sample <c>archive</c> opens its ledger store for writing itself, instead of leaving that to <c>UseEmbedded</c>.
    /// </summary>
    public static TheoryData<string, string> Embedded => Unmigrated(InFolders.Except(["archive"]));

    public static TheoryData<string, string> Accounts => Unmigrated("accounts");

    public static TheoryData<string, string> WithKeys => Unmigrated("features");

    public static TheoryData<string, string> WithShapes => new() { { "0.2.0", "killed" }, { "0.5.0", "accounts" } };

    private static IEnumerable<string> InFolders =>
        SampleCatalog.Names.Where(name => !name.EndsWith("-postgres", StringComparison.Ordinal));

    [Theory, MemberData(nameof(Accounts))]
    public async Task First_start_raises_the_book_and_its_journals_to_0_6_0(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        Assert.Contains("It migrates to level 0.6.0", await StatusAsync(fixture.Sample.BookFolder), StringComparison.Ordinal);

        await using var book = await fixture.Sample.OpenAsync();

        var status = await book.Admin.GetUpgradeStatusAsync();
        Assert.Equal(new Version(0, 6, 0), status.Level);
        Assert.Empty(status.PendingSteps);
    }

    [SkippableTheory, MemberData(nameof(Embedded))]
    public async Task Start_that_a_consumer_refuses_changes_nothing(string release, string name)
    {
        using var fixture = new Fixture(release, name);

        await AssertUnchangedAsync(fixture.Sample, "can never run",
            () => fixture.Sample.OpenAsync(with: builder => builder.AddProjection<Unfit, Note>()));
    }

    [Theory, MemberData(nameof(Accounts))]
    public async Task Start_with_a_wrong_option_changes_nothing(string release, string name)
    {
        using var fixture = new Fixture(release, name);

        await AssertUnchangedAsync(fixture.Sample, "was created with 4",
            () => fixture.Sample.OpenAsync(with: builder => builder.Configure(options => options.Partitions = 5)));
    }

    [Theory, MemberData(nameof(WithShapes))]
    public async Task Start_with_a_changed_event_changes_nothing(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var changed = new DaybookBuilder().UseEmbedded(fixture.Sample.BookFolder).AddHandlers(typeof(Handlers))
            .Configure(options => options.Partitions = 4);

        await AssertUnchangedAsync(fixture.Sample, "Amount", () => changed.OpenAsync().AsTask());
    }

    [Theory, MemberData(nameof(WithKeys))]
    public async Task Start_with_another_key_store_changes_nothing(string release, string name)
    {
        using var fixture = new Fixture(release, name);

        await AssertUnchangedAsync(fixture.Sample, "Keys are missing for 1 data subjects: 'person/kept'.",
            () => fixture.Sample.OpenAsync(with: builder => builder.UseSubjectKeys(new SqliteSubjectKeyStore(fixture["other.db"]))));

        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    [Fact]
    public async Task Book_whose_keys_are_lost_migrates_if_that_is_allowed()
    {
        using var fixture = new Fixture("0.5.0", "features");
        File.Delete(Path.Combine(fixture.Sample.BookFolder, "subject-keys.db"));

        await using var book = await fixture.Sample.OpenAsync(with: builder => builder.AllowMissingSubjectKeys());

        Assert.Equal(new Version(0, 6, 0), (await book.Admin.GetUpgradeStatusAsync()).Level);
    }

    [Fact]
    public async Task One_error_lists_what_independent_checks_find()
    {
        using var fixture = new Fixture("0.5.0", "features");
        var wrong = (DaybookBuilder builder) => builder.UseSubjectKeys(new SqliteSubjectKeyStore(fixture["other.db"]))
            .AddProjection<Misspelled, Note>();

        var refused = await Assert.ThrowsAsync<DaybookException>(() => fixture.Sample.OpenAsync(with: wrong));

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.All(["fails 3 checks", "'Seat'", "<DaybookEdition>", "none of this book's keys"],
            text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
    }

    /// <summary>0.1.0-preview refuses a later format, and would leave the file CLEAN behind when it writes.</summary>
    [Theory, InlineData("accounts"), InlineData("killed")]
    public async Task Ledger_store_that_the_application_opens_keeps_its_format_until_the_book_is_admitted(string name)
    {
        using var fixture = new Fixture("0.1.0-preview", name);
        var ledgers = Path.Combine(fixture.Sample.BookFolder, "ledgers");

        await Assert.ThrowsAsync<DaybookException>(
            () => fixture.Sample.OpenAsync(with: builder => Own(builder).AddProjection<Unfit, Note>()));

        Assert.Equal(("1", false), Format());
        await (await fixture.Sample.OpenAsync(with: Own)).DisposeAsync();
        Assert.Equal(("2", true), Format());
        await SampleAssert.IsWholeAsync(fixture.Sample);

        DaybookBuilder Own(DaybookBuilder builder) =>
            builder.UseLedgers(async token => await EmbeddedLedgerStore.OpenAsync(ledgers, Sample.SmallStore, null, token));

        (string Number, bool HasCleanEnd) Format() =>
            (File.ReadAllText(Path.Combine(ledgers, "FORMAT")).Split(' ')[1], File.Exists(Path.Combine(ledgers, "CLEAN")));
    }

    [Theory, InlineData("0.1.0-preview", "in-doubt")]
    public Task Start_that_is_killed_at_any_write_is_resumed(string release, string name) => KillAtEachWriteAsync(release, name);

    [SkippableTheory, MemberData(nameof(Books)), Soak]
    public Task Start_of_any_book_that_is_killed_at_any_write_is_resumed(string release, string name) =>
        KillAtEachWriteAsync(release, name);

    [Theory, InlineData("0.1.0-preview"), InlineData("0.4.0")]
    public async Task Repartitioning_by_the_tool_writes_level_0_6_0_and_keeps_the_commands(string release)
    {
        using var fixture = new Fixture(release, "accounts");
        using var untouched = new Fixture(release, "accounts");

        await InProcessTool.RunAsync(
            ["repartition", "--book", fixture.Sample.BookFolder, "--to", fixture["copy"], "--partitions", "3", "--allow-repeats"]);

        var status = JsonElement.Parse(await StatusAsync(fixture["copy"], "--json"));
        Assert.Equal("0.6.0", status.GetProperty("level").GetString());
        Assert.Equal(await CommandsAsync(untouched.Sample.BookFolder, 4), await CommandsAsync(fixture["copy"], 3));
    }

    private static TheoryData<string, string> Unmigrated(params IEnumerable<string> names)
    {
        var found = new TheoryData<string, string>();
        foreach (var row in Fixture.Of(names).Where(row => Version.Parse(((string)row[0]).Split('-')[0]) < new Version(0, 6, 0)))
            found.Add((string)row[0], (string)row[1]);
        return found;
    }

    private static Task<string> StatusAsync(string folder, params string[] more) =>
        InProcessTool.RunAsync(["upgrade", "status", "--book", folder, .. more]);

    private static async Task<List<CommandId>> CommandsAsync(string folder, int partitions)
    {
        await using var book = await new DaybookBuilder().UseEmbedded(folder).Configure(o => o.Partitions = partitions).OpenAsync();
        return await book.Streams.ReadTransactionsAsync().Select(each => each.CommandId).ToListAsync();
    }

    /// <summary>The read models keep their format, which SQLite has at byte 60. Their other bytes may change.</summary>
    private static async Task AssertUnchangedAsync(Sample sample, string reason, Func<Task<Book>> open)
    {
        var before = Image();

        var refused = await Assert.ThrowsAsync<DaybookException>(open);

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, Image());

        string[] Image() =>
        [
            .. FolderImage.Of(Path.Combine(sample.BookFolder, "ledgers")),
            .. FolderImage.Of(Path.Combine(sample.BookFolder, "coordination")),
            .. ReadModelFormat(Path.Combine(sample.BookFolder, "read-models.db")),
        ];
    }

    private static string[] ReadModelFormat(string file) =>
        File.Exists(file) && File.ReadAllBytes(file) is { Length: >= 64 } bytes && bytes[63] is 1 or 2 ? [$"format {bytes[63]}"] : [];

    private static async Task KillAtEachWriteAsync(string release, string name)
    {
        for (var writes = 0; ; writes++)
        {
            using var fixture = new Fixture(release, name);
            if (!await IsKilledAsync(fixture.Sample, writes))
            {
                Assert.InRange(writes, 8, int.MaxValue);
                return;
            }
            await using var book = await fixture.Sample.OpenAsync();
            SampleAssert.Same(fixture.Sample.Recorded, await fixture.Sample.DescribeAsync(book));
            Assert.Equal(new Version(0, 6, 0), (await book.Admin.GetUpgradeStatusAsync()).Level);
        }
    }

    /// <returns>False if the book has started with fewer writes.</returns>
    private static async Task<bool> IsKilledAsync(Sample sample, int writes)
    {
        await using var stores = await DyingStores.OpenAsync(sample, writes);
        await using var book = sample.Start(stores.Use);
        var starting = StartAsync();
        await Task.WhenAny(starting, stores.Died);
        if (stores.Died.IsCompleted)
            return true;
        await starting;
        return false;

        async Task StartAsync()
        {
            await book.ReadyAsync();
            await book.SettleAsync();
        }
    }

    [EventType("moved.v1")]
    public sealed record Moved(bool Amount, string Memo);

    public sealed record Move(string Account);

    [Aggregate("account")]
    public sealed record Account(bool HasMoved)
    {
        public static Account Create(Moved e) => new(e.Amount);
    }

    public static class Handlers
    {
        public static Decision Handle(Move command, Account? account) =>
            account is null ? Decision.Emit(new Moved(true, command.Account)) : Decision.Nothing;
    }

    public sealed record Note(string Text);

    [Projection("misspelled", Categories = ["Seat"])]
    public sealed class Misspelled : IDocumentProjection<Note>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Note? Apply(string key, Note? document, ProjectedEvent projected) => document;
    }

    [Projection("unfit", Order = ProjectionOrder.ByPartition)]
    public sealed class Unfit : IDocumentProjection<Note>
    {
        public Unfit() => throw new DaybookException(ErrorCode.InvalidArgument, "This projection can never run.");

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Note? Apply(string key, Note? document, ProjectedEvent projected) => document;
    }
}
