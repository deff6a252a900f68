using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Copies;

/// <summary>A copied folder is turned into a separate book.</summary>
[Slow]
public sealed class SeparatedFolderTests : IDisposable
{
    private readonly CopiedBooks _books = new();

    [Fact]
    public async Task It_has_a_new_id_and_keeps_its_read_models_and_subscriptions()
    {
        BookPosition head;
        await using (var book = await WithReadModels("production").OpenAsync())
        {
            await ExpectLevelAsync(book, 1);
            await book.Streams.SubscribeAsync("mail").FirstAsync();
            head = await book.Streams.HeadAsync();
        }
        await SeparateAsync();

        await using var copy = await WithReadModels("staging").OpenAsync();
        await ExpectLevelAsync(copy, 2);
        Assert.Equal("jar/one", (await copy.Streams.SubscribeAsync("mail").FirstAsync()).Recorded.Stream.Value);
        var old = await Assert.ThrowsAsync<DaybookException>(() => copy.Streams.SubscribeAsync(head).FirstAsync().AsTask());
        Assert.Equal(ErrorCode.OtherBook, old.Code);
    }

    [Fact]
    public async Task K10_it_reads_the_shared_ledgers_and_never_deletes_them_even_if_they_have_no_owner()
    {
        await _books.RunAsync("production", 2100);
        File.Delete(Assert.Single(Directory.GetFiles(_books.Folder["under"], "*+owner")));
        var shared = _books.Objects;
        await SeparateAsync();

        Assert.Equal(2100, await _books.CountAsync("staging"));
        await _books.RunAsync("staging", 2100, truncates: true);
        await using (await _books.Tiered("staging").OpenAsync())
            Assert.False(await _books.Tiers.AdoptAsync(default));
        Assert.All(shared, file => Assert.True(File.Exists(file)));
        Assert.Equal(2, Directory.GetFiles(_books.Folder["under"], "*+book").Length);
        Assert.Empty(_books.Log.Lines);
    }

    [Fact]
    public async Task Its_records_keep_earlier_releases_out_and_name_no_replicas()
    {
        await _books.RunAsync("production", 1);
        await using (var records = await RecordsAsync("production"))
        {
            var naming = (await records.ReadAsync(BookKeys.Naming))!;
            await records.UpdateAsync(naming.Key, NamingRecord.ToBytes(BookNaming.Exact, StoredLevel.Oldest), naming.Version);
            await records.CreateAsync("replicas/members", "{}"u8.ToArray());
            await records.CreateAsync(BookKeys.Assignment, "{}"u8.ToArray());
        }
        await SeparateAsync();

        await using var copy = await RecordsAsync("staging");
        Assert.Equal("""{"format":2,"naming":"Exact","mixed":false,"level":"0.6.0"}""", await TextOfAsync(copy, "book/naming"));
        Assert.Equal("""{"format":1}""", await TextOfAsync(copy, "side-effects-off"));
        Assert.Empty(await copy.ListAsync("replicas"));
        Assert.Null(await copy.ReadAsync(BookKeys.Assignment));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Interrupted_separation_can_be_repeated(bool isStepDone)
    {
        await using (var book = await WithReadModels("production").OpenAsync())
            await ExpectLevelAsync(book, 1);
        var refusals = 0;
        for (var step = 1; ; step++)
        {
            var (name, steps) = ($"staging{step}", new Steps());
            _books.Copy("production", name);
            steps.EndAt(step, isStepDone);
            await using (var records = await RecordsAsync(name))
            {
                var stepped = new SteppedCoordinator(records, steps);
                if (await Record.ExceptionAsync(() => BookSeparation.RunAsync(stepped, _ => Task.CompletedTask).AsTask()) is null)
                    break;
            }
            if (await Record.ExceptionAsync(async () => await (await WithReadModels(name).OpenAsync()).DisposeAsync()) is { } refusal)
                refusals += refusal.Message.Contains("Run 'daybook copy separate' again", StringComparison.Ordinal) ? 1 : throw refusal;
            await FolderCopy.SeparateAsync(_books.Folder[name]);
            await using var copy = await WithReadModels(name).OpenAsync();
            Assert.True(await copy.Admin.AreSideEffectsOffAsync());
            await ExpectLevelAsync(copy, 2);
        }
        Assert.NotEqual(0, refusals);
    }

    [Fact]
    public async Task Running_book_is_refused()
    {
        await using var book = await _books.Plain("production").OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => FolderCopy.SeparateAsync(_books.Folder["production"]));
        Assert.Equal(ErrorCode.AlreadyInUse, refused.Code);
        Assert.False(await book.Admin.AreSideEffectsOffAsync());
    }

    public void Dispose() => _books.Dispose();

    private static async Task<string> TextOfAsync(LocalCoordinator records, string key) =>
        Encoding.UTF8.GetString((await records.ReadAsync(key))!.Value.Span);

    /// <summary>Fills the jar by 1, and compares both read models.</summary>
    private static async Task ExpectLevelAsync(Book book, int amount)
    {
        var filled = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("one", 1), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("levels", filled.Position);
        await book.Projections.WaitForAsync("totals", filled.Position);
        Assert.Equal(amount, (await book.ReadModel<Level>().GetAsync("jar/one"))!.Amount);
        Assert.Equal(amount, (await book.ReadModel<Total>().GetAsync("all"))!.Amount);
    }

    private DaybookBuilder WithReadModels(string name) => _books.Plain(name).AddProjection<Levels, Level>().AddProjection<Totals, Total>();

    private Task<LocalCoordinator> RecordsAsync(string name) => LocalCoordinator.OpenAsync(_books.Folder[$"{name}/coordination"]);

    private Task SeparateAsync()
    {
        _books.Copy("production", "staging");
        return FolderCopy.SeparateAsync(_books.Folder["staging"]);
    }

    public sealed record Total(int Amount);

    [Projection("totals", Order = ProjectionOrder.ByCommand)]
    public sealed class Totals : IDocumentProjection<Total>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Total? Apply(string key, Total? total, ProjectedEvent projected) => new((total?.Amount ?? 0) + ((Filled)projected.Body).By);
    }
}
