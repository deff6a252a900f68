namespace Bank.Tests.Import;

/// <summary>The ids that release 0.6.0 gave. If one changes, a repeated import posts its entry twice.</summary>
public sealed class EntryIdTests
{
    [Theory]
    [InlineData("Rent", "A", "EUR", "36365def-9953-21af-a072-f585cd613662")]
    [InlineData("Caf\u00E9", "A", "EUR", "0ddbe66b-85f1-3590-594d-4c5dc9d14624")]
    [InlineData("Cafe\u0301", "A", "EUR", "0ddbe66b-85f1-3590-594d-4c5dc9d14624")]
    [InlineData("Rent", "Pen\u0303a", "Kc\u030C", "5f80bf54-258f-a9b4-5719-28b54672ae74")]
    [InlineData("Vie\u0302\u0323t \u212B", "A", "EUR", "c82f0abe-bad4-0c29-3782-69751d973e18")]
    [InlineData("\u110B\u116F\u11AB \u30AB\u3099", "A", "EUR", "d1b35d55-84b8-bf4b-3644-569cf4454fc6")]
    [InlineData("a\u00A0b", "A\u00A0b", "EUR", "50ab5b2c-5acb-2aed-2f1e-dfc01e6249cb")]
    [InlineData("e\u0301 \U0002F800", "A", "EUR", "70a2768e-b2f4-3b4a-ecdd-c792f335e6d5")]
    [InlineData("e\u0301 \uFFFE", "A", "EUR", "e935a9e6-e174-b8a7-417d-a32870e98889")]
    public async Task Entry_keeps_its_id(string text, string account, string currency, string id)
    {
        var file = await Journal.ReadAsync(
            $"{Journal.BeancountHeader}x,2024-02-29,*,,{text},{account},-5.50,{currency}\nx,2024-02-29,*,,{text},Z,5.50,{currency}\n");

        Assert.Equal(id, Assert.Single(file.Entries).Post.Entry.ToString());
    }
}
