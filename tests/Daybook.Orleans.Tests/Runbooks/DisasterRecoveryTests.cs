using Daybook.Embedded;
using static Daybook.Orleans.Tests.Runbooks.ShopReleases;

namespace Daybook.Orleans.Tests.Runbooks;

/// <summary>Follows the runbook for disaster recovery, with a book in a folder.</summary>
[Soak]
public sealed class DisasterRecoveryTests : IDisposable
{
    private const string Card = "4111111111111111";

    private static readonly string[] s_variables = ["BOOK", "BACKUPS", "KEYS", "DRILL", "RESTORED"];
    private static readonly StreamId s_bob = new("customer/bob");
    private static readonly CommandId s_lost = CommandId.From("shop", "lost");
    private static readonly RedactionRequest s_redaction = new(new StreamId("note/1"), [1], [new("card")], "A card number");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData(true), InlineData(false)]
    public async Task Lost_folder_is_restored_and_its_removals_are_repeated(bool keysSurvive)
    {
        var runbook = new Runbook("disaster-recovery.md", s_variables.ToDictionary(name => name, name => _folder[name]));
        await UseAsync("BOOK", async book =>
        {
            await FillAsync(book);
            await runbook.RunAsync(1);
            await PayAsync(book, 100, s_lost, total: 101);
            await RemoveAsync(book);
        });
        await runbook.RunAsync(2);
        await UseAsync("DRILL", book => ExpectBackupAsync(book, "Bob"));

        if (keysSurvive)
            await runbook.RunAsync(3);
        Directory.Delete(_folder["BOOK"], recursive: true);
        await runbook.RunAsync(4);
        await UseAsync("RESTORED", async book =>
        {
            await ExpectBackupAsync(book, keysSurvive ? null : "Bob");
            await RemoveAsync(book);
        });

        await runbook.RunAsync(7);
        await UseAsync("RESTORED", async book =>
        {
            Assert.False(await book.Admin.AreSideEffectsOffAsync());
            await PayAsync(book, 100, s_lost, total: 103);
            await runbook.RunAsync(8);
        });
        if (keysSurvive)
            runbook.ExpectAllRun();
    }

    private async Task UseAsync(string variable, Func<Book, Task> use)
    {
        await using var book = await First(new DaybookBuilder()).AddHandlers(typeof(NoteHandlers)).UseEmbedded(_folder[variable])
            .Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit).OpenAsync();
        await use(book).WaitAsync(3 * Wait.Limit);
    }

    private static async Task FillAsync(Book book)
    {
        await book.SendAsync(new Register("ann", "Ann"), CommandId.From("shop", "ann"));
        await book.SendAsync(new Register("bob", "Bob"), CommandId.From("shop", "bob"));
        await book.SendAsync(new WriteNote("1", Card), CommandId.From("shop", "note"));
        await PayAsync(book, 1, CommandId.From("shop", "first"), total: 1);
    }

    private static async Task ExpectBackupAsync(Book book, string? bob)
    {
        Assert.True(await book.Admin.AreSideEffectsOffAsync());
        Assert.Equal("Ann", (await book.ReadAsync<Customer>("ann")).State!.Name);
        Assert.Equal(bob, (await book.ReadAsync<Customer>("bob")).State!.Name);
        Assert.Equal(Card, (await book.ReadAsync<Note>("1")).State!.Card);
        await PayAsync(book, 2, CommandId.From("shop", "restored"), total: 3);
    }

    private static async Task RemoveAsync(Book book)
    {
        await book.PersonalData.ForgetAsync(s_bob);
        await book.Admin.RedactAsync(s_redaction);
        Assert.Null((await book.ReadAsync<Customer>("bob")).State!.Name);
        Assert.Equal("[redacted]", (await book.ReadAsync<Note>("1")).State!.Card);
    }

    private static async Task PayAsync(Book book, decimal amount, CommandId id, decimal total)
    {
        var paid = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay("42", amount), id));
        await book.Projections.WaitForAsync("totals", paid.Position);
        Assert.Equal(total, (await book.ReadModel<Sum>().GetAsync("order/42"))?.Total);
    }

    internal sealed record WriteNote(string Note, string Card);

    [EventType("shop.noted.v1")]
    internal sealed record Noted(string Card);

    internal sealed record Note(string Card)
    {
        public static Note Create(Noted e) => new(e.Card);
    }

    internal static class NoteHandlers
    {
        public static Decision Handle(WriteNote c, Note? note) => Decision.Emit(new Noted(c.Card));
    }
}
