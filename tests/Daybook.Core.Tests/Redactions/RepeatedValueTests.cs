using System.Globalization;
using Daybook.Core.Tests.Engine;
using Daybook.Servers.Leaks;
using static Daybook.Core.Tests.Redactions.CardBook;

namespace Daybook.Core.Tests.Redactions;

/// <summary>Results of later commands that repeat a redacted value.</summary>
public sealed class RepeatedValueTests
{
    [Fact]
    public async Task Value_leaves_the_results_of_transactions_that_other_partitions_decided()
    {
        await using var cards = await OpenAsync();
        var ids = Enumerable.Range(0, 12).Select(_ => Books.NewId()).ToList();
        foreach (var (i, id) in ids.Index())
        {
            await cards.Book.Send(new ChargeCard($"p{i}", "pub", "other", 1));
            await cards.Book.SendAsync(new BorrowCard($"p{i}", "ann"), id);
        }

        await cards.Book.Admin.RedactAsync(Request);

        foreach (var id in ids)
            Assert.Equal(new CardSlip("[redacted]"), Assert.IsType<Outcome.Accepted>(await cards.Book.OutcomeOfAsync(id)).Result);
        Assert.Empty(await cards.SearchAsync());
    }

    [Fact]
    public async Task Text_that_a_result_repeats_as_a_number_is_replaced()
    {
        await using var cards = await OpenAsync();
        var id = Books.NewId();
        await cards.Book.SendAsync(new DialCard("ann"), id);

        await cards.Book.Admin.RedactAsync(Request);

        Assert.Equal(new CardDigits(0), Assert.IsType<Outcome.Accepted>(await cards.Book.OutcomeOfAsync(id)).Result);
        Assert.Empty(await cards.SearchAsync());
    }

    private static async Task<CardBook> OpenAsync()
    {
        var cards = await new CardBook { Configure = book => book.AddHandlers(typeof(Handlers)) }.OpenAsync();
        await cards.Book.Send(new ChargeCard("ann", "inn", Card, 1));
        return cards;
    }

    public sealed record BorrowCard(string Borrower, string Lender);

    public sealed record DialCard(string Payer);

    public sealed record CardDigits(long Number);

    public static class Handlers
    {
        public static Decision<CardSlip> Handle(BorrowCard c, Payer borrower, Payer lender) =>
            Decision.On(c.Borrower).Emit(new CardShown()).On(c.Lender).Emit(new CardShown()).Return(new CardSlip(lender.Card));

        public static Decision<CardDigits> Handle(DialCard c, Payer payer) =>
            Decision.Emit(new CardShown()).Return(new CardDigits(long.Parse(payer.Card, CultureInfo.InvariantCulture)));
    }
}
