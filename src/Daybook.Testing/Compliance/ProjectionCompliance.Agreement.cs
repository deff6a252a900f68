using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Projections;

namespace Daybook.Testing.Compliance;

public abstract partial class ProjectionCompliance
{
    private static readonly Comparer<object?> s_sortOrder = Comparer<object?>.Create((x, y) =>
        x is null || y is null ? (x is null).CompareTo(y is null)
        : x is string text ? CodePointOrder.Instance.Compare(text, (string)y) : Comparer<object>.Default.Compare(x, y));

    /// <summary>Checks that randomly generated query conditions select the same documents as in C#, or are rejected.</summary>
    public async Task Query_with_generated_conditions_agrees_with_CSharp()
    {
        var generator = new OfferGenerator(seed: 1);
        await ExpectAgreementAsync(generator, queries: 600, (query, offers) =>
        {
            var condition = generator.Condition();
            return (query.Where(condition), offers.Where(condition.Compile(preferInterpretation: true)), $"{condition}");
        });
    }

    /// <summary>
    /// Checks that randomly generated sort keys order documents as in C#, or are rejected. Nulls sort last, and text by code point.
    /// </summary>
    public async Task Query_with_generated_sort_keys_agrees_with_CSharp()
    {
        var generator = new OfferGenerator(seed: 2);
        static Func<Offer, object?> Run(Expression<Func<Offer, object?>> key) => key.Compile(preferInterpretation: true);
        var order = s_sortOrder;
        await ExpectAgreementAsync(generator, queries: 120, (query, offers) =>
        {
            var (first, second) = (generator.SortKey(), generator.SortKey());
            return generator.Any([false, true])
                ? (query.OrderBy(first).ThenByDescending(second), offers.OrderBy(Run(first), order).ThenByDescending(Run(second), order),
                    $"{first}, then descending {second}")
                : (query.OrderByDescending(first).ThenBy(second), offers.OrderByDescending(Run(first), order).ThenBy(Run(second), order),
                    $"descending {first}, then {second}");
        });
    }

    /// <summary>
    /// Checks that stored documents read back unchanged, including dictionary order, negative zero, U+0000 and embedded JSON.
    /// </summary>
    public async Task Documents_come_back_as_they_were_written()
    {
        Offer[] offers =
        [
            new("a") { Stock = new() { ["zoe"] = 1, ["al"] = -0.0, ["é"] = 1e300, ["b"] = 2 } },
            new("b") { Title = "a\0b\\u0000", Grade = '\0', Weight = -0.0, Stock = new() { ["k\0"] = 1, ["k\u0001"] = 2 } },
            new("c") { Extra = JsonElement.Parse("""{"zz":[1E+2,{"y":"\u0000","x":1.50}],"a":{"k":1,"k":2}}""") },
            new("d") { Extra = JsonElement.Parse("""{"a":[1,"\u00E9"]}"""), Price = 1.50m, At = Noon.ToOffset(TimeSpan.FromHours(2)) },
        ];
        var (model, _) = await OffersAsync(offers);
        static string Shown(Offer? offer) => $"{JsonSerializer.Serialize(offer)} {offer?.Extra?.GetRawText()}";

        foreach (var offer in offers)
            Expect.Equal(Shown(offer), Shown(await model.GetAsync(offer.Id)));
        var page = await model.Query().OrderBy(o => o.Stars).PageAsync(10);
        Expect.Equal(string.Concat(offers.Select(Shown)), string.Concat(page.Items.Select(item => Shown(item.Value))));
    }

    private async Task ExpectAgreementAsync(OfferGenerator generator, int queries,
        Func<DocumentQuery<Offer>, List<Offer>, (DocumentQuery<Offer> Query, IEnumerable<Offer> Expected, string What)> next,
        [CallerMemberName] string statement = "") =>
        await ExpectAgreementAsync((await OffersAsync(generator.Offers(13))).Model, queries, next, statement);

    private static async Task ExpectAgreementAsync(IReadModel<Offer> model, int queries,
        Func<DocumentQuery<Offer>, List<Offer>, (DocumentQuery<Offer> Query, IEnumerable<Offer> Expected, string What)> next,
        [CallerMemberName] string statement = "")
    {
        Offer.Par.Value = 2;
        var (offers, answered) = (await model.QueryAsync().Select(pair => pair.Value).ToListAsync(), 0);
        for (var i = 0; i < queries; i++)
        {
            var (query, selected, what) = next(model.Query(), offers);
            if (KeysInCSharp(selected) is not { } expected || await KeysUnlessRejectedAsync(query) is not { } found)
                continue;
            Expect.Equal(string.Join(' ', expected), string.Join(' ', found), what, statement);
            Expect.Equal<long>(expected.Count, await query.CountAsync(), $"the count of {what}", statement);
            answered++;
        }
        Expect.True(answered > queries / 2, $"that most queries are answered ({answered} of {queries})", statement);
    }

    private static List<string>? KeysInCSharp(IEnumerable<Offer> offers)
    {
        try
        {
            return [.. offers.Select(offer => offer.Id)];
        }
        catch (Exception error) when (error is OverflowException or ArgumentException or InvalidOperationException)
        {
            return null; // a cast overflows, or the type has no order
        }
    }

    /// <summary>Only the first page may be rejected.</summary>
    private static async Task<List<string>?> KeysUnlessRejectedAsync(DocumentQuery<Offer> query)
    {
        DocumentPage<Offer> page;
        try
        {
            page = await query.PageAsync(5);
        }
        catch (Exception error) when (error is ArgumentException or DaybookException { Code: ErrorCode.InvalidArgument }
            && error.Message.StartsWith("Documents cannot be queried", StringComparison.Ordinal))
        {
            return null;
        }
        var keys = page.Items.Select(item => item.Value.Id).ToList();
        while (page.Next is not null && keys.Count < 100)
            keys.AddRange((page = await query.PageAsync(5, page.Next)).Items.Select(item => item.Value.Id));
        return keys;
    }
}
