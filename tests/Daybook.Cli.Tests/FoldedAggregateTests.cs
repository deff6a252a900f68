using System.Security.Cryptography;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Embedded;
using Daybook.Embedded.Subjects;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Cli.Tests;

/// <summary><c>aggregates show</c> on a closed book with personal data, or with events of another shape.</summary>
[Slow]
public sealed class FoldedAggregateTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string KeysFile => _folder["book/subject-keys.db"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Personal_data_is_read_with_the_keys_in_the_folder_and_no_file_changes()
    {
        await (await EnrolAsync(Builder())).DisposeAsync();
        var before = Files();
        var (code, output) = await ShowAsync("patron/1");
        Assert.Contains("ann@example.org", output, StringComparison.Ordinal);
        Assert.Equal(0, code);
        Assert.Equal(before, Files());
    }

    [Fact]
    public async Task Older_copy_of_the_keys_brings_nobody_back()
    {
        await using (var book = await EnrolAsync(Builder()))
        {
            File.Copy(KeysFile, _folder["older.db"]);
            await book.PersonalData.ForgetAsync(new StreamId("patron/1"));
            await CheckRecords.Keys.ChangeAsync(book.Storage.Value!.Coordinator, _ => null, default); // as after a restore
        }
        File.Copy(_folder["older.db"], KeysFile, overwrite: true);
        Assert.Contains("\"email\": null", (await ShowAsync("patron/1")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "'daybook keys copy', or ask a node")]
    [InlineData(true, "encrypted with a key of the application. Ask a node")]
    public async Task Key_that_cannot_be_read_is_reported_with_a_remedy_for_the_tool(bool isWrapped, string remedy)
    {
        await (await EnrolAsync(Builder().UseSubjectKeys(new MemorySubjectKeyStore()))).DisposeAsync();
        if (isWrapped)
            await new SqliteSubjectKeyStore(KeysFile).AddAsync([new SubjectKey("patron/1", new byte[65])]);
        var (code, output) = await ShowAsync("patron/1");
        Assert.Contains(remedy, output, StringComparison.Ordinal);
        Assert.Equal((2, isWrapped), (code, File.Exists(KeysFile)));
    }

    [Fact]
    public async Task Changed_event_is_reported_as_at_a_start_and_other_aggregates_are_still_shown()
    {
        await using (var book = await EnrolAsync(Renaming()))
            await book.SendAsync(new Put("ada", 5), new CommandId(Guid.NewGuid()));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Builder().OpenAsync());
        var (code, output) = await ShowAsync("purse/ada");
        Assert.Contains(refused.Message, output, StringComparison.Ordinal);
        Assert.Equal((2, 0), (code, (await ShowAsync("patron/1")).Code));
    }

    [Fact]
    public async Task Earlier_release_gets_a_warning_about_events_of_a_later_one()
    {
        await using (var book = await Builder().OpenAsync())
            await book.SendAsync(new Put("ada", 5), new CommandId(Guid.NewGuid()));
        var renamed = Renaming().BuildModel().Shapes.Types.Single(type => type.Name == "cli.put");
        await (await Renaming().AcceptShape(renamed.Name, renamed.Id).OpenAsync()).DisposeAsync();
        var (code, output) = await ShowAsync("purse/ada");
        Assert.StartsWith("daybook: The state may be wrong.", output, StringComparison.Ordinal);
        Assert.Equal(0, code);
    }

    private static async Task<Book> EnrolAsync(DaybookBuilder builder)
    {
        var book = await builder.OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Enrol("1", "ann@example.org"), new CommandId(Guid.NewGuid())));
        return book;
    }

    private DaybookBuilder Builder() => new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => o.Partitions = 2)
        .AddHandlers(typeof(PatronHandlers)).AddHandlers(typeof(PurseHandlers));

    /// <summary>A release in which a member of <see cref="WasPut"/> has another name.</summary>
    private DaybookBuilder Renaming() => Builder().UseSerializer(new JsonEventSerializer(new DefaultJsonTypeInfoResolver
    {
        Modifiers = { type => type.Properties.Where(p => p.Name == "amount").ToList().ForEach(p => p.Name = "sum") },
    }));

    private Task<(int Code, string Output)> ShowAsync(string aggregate) =>
        InProcessTool.ToolAsync("aggregates", "show", aggregate, "--book", _folder["book"], "--app", typeof(Patron).Assembly.Location);

    private string[] Files() => [.. Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}")];
}

public sealed record Enrol(string Patron, string Email);

[EventType("cli.enrolled")]
public sealed record Enrolled([PersonalData] string? Email);

public sealed record Patron(string? Email)
{
    public static Patron Create(Enrolled e) => new(e.Email);
}

public static class PatronHandlers
{
    public static Decision Handle(Enrol command, Patron? patron) => Decision.Emit(new Enrolled(command.Email));
}
