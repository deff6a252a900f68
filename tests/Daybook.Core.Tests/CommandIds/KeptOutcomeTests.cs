using System.Text;
using Daybook.Core.Tests.Engine;
using Daybook.Subjects;

namespace Daybook.Core.Tests.CommandIds;

public sealed class KeptOutcomeTests
{
    private const string Email = "ann@example.org";

    [Fact]
    public async Task Personal_result_stays_encrypted_in_a_run_and_is_erased_with_its_subject()
    {
        var keys = new MemorySubjectKeyStore();
        await using var busy = new BusyBook { Model = builder => builder.UseSubjectKeys(keys).AddHandlers(typeof(CardHandlers)) };
        await busy.OpenAsync();
        var id = Books.NewId();
        await busy.Book.SendAsync(new ShowCard("a"), id);
        await busy.TruncateAsync();
        await busy.SettleAsync();
        Assert.Equal(new Card(Email), ((Outcome.Accepted)await busy.Book.SendAsync(new ShowCard("a"), id)).Result);

        var run = await busy.Ledgers.OpenAsync(busy.Runs[0].Layout.Ledger);
        var stored = string.Concat(await run.ReadAsync(new EntryId(0), run.LastAddConfirmed)
            .Select(entry => Encoding.Latin1.GetString(entry.Data.Span)).ToListAsync());
        Assert.Contains("$personal", stored, StringComparison.Ordinal);
        Assert.DoesNotContain(Email, stored, StringComparison.Ordinal);

        await busy.Book.PersonalData.ForgetAsync(new StreamId("wallet/a"));
        Assert.Equal(new Card(null), ((Outcome.Accepted)await busy.Book.SendAsync(new ShowCard("a"), id)).Result);
    }

    public sealed record ShowCard(string Wallet);

    public sealed record Card([PersonalData] string? Email);

    public static class CardHandlers
    {
        public static Decision<Card> Handle(ShowCard c, Wallet wallet) => Decision.Nothing.Return(new Card(Email));
    }
}
