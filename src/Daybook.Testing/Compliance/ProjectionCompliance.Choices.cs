using System.Collections.Immutable;
using System.Globalization;
using System.Linq.Expressions;

namespace Daybook.Testing.Compliance;

public abstract partial class ProjectionCompliance
{
    /// <summary>
    /// Checks that randomly generated conditions with <c>||</c>, <c>Contains</c> and <c>StartsWith</c> select the same documents as in C#.
    /// </summary>
    public async Task Query_with_generated_alternatives_agrees_with_CSharp()
    {
        var generator = new OfferGenerator(seed: 3);
        await ExpectAgreementAsync(generator, queries: 400, (query, offers) =>
        {
            var condition = generator.Compound();
            return (query.Where(condition), offers.Where(condition.Compile(preferInterpretation: true)), $"{condition}");
        });
    }

    /// <summary>Checks that queries with lists of values and OR conditions select the same documents as in C#.</summary>
    /// <remarks>
    /// <c>Contains</c> must compare as its collection does. A subexpression that does not use the document must be evaluated as in C#.
    /// </remarks>
    public async Task Query_with_lists_and_alternatives_filters_as_in_memory()
    {
        Offer[] offers =
        [
            new("a") { Title = "Rome", Rank = 1, State = OfferState.Sold, Price = 0.30m, Code = new("X"), Score = double.NaN },
            new("b") { Title = "rome", Rank = 2, IsNew = true, Named = OfferState.Sold }, new("c") { Title = "e\u0301%" }, new("d"),
        ];
        var (model, _) = await OffersAsync(offers);
        var (titles, ranks, states) = (new[] { "Rome", null }, new int?[] { 2, null }, new[] { OfferState.Sold });
        var (anyCase, none, absent) = (new HashSet<string?>(["ROME"], StringComparer.OrdinalIgnoreCase), new List<Guid>(), (Offer?)null);
        var (prices, codes, scores) = (ImmutableArray.Create(0.3m), new List<OfferCode> { new("x") }, new[] { double.NaN });
        var many = Enumerable.Range(2, 10_000).Select(rank => (int?)rank);
        Expression<Func<Offer, bool>>[] conditions =
        [
            o => titles.Contains(o.Title), o => !titles.Contains(o.Title), o => ranks.Contains(o.Rank), o => states.Contains(o.State),
            o => anyCase.Contains(o.Title), o => titles.Contains(o.Title, StringComparer.OrdinalIgnoreCase), o => none.Contains(o.Seller),
            o => !none.Contains(o.Seller), o => prices.Contains(o.Price), o => codes.Contains(o.Code), o => scores.Contains(o.Score),
            o => o.Rank.HasValue && ranks.Contains(o.Rank.Value), o => titles.Contains("Oslo") || o.IsNew, o => o.IsNew || absent == null,
            o => (absent != null && o.Price > absent.Price) || o.IsNew, o => absent != null && o.IsNew,
            o => o.Title != null && o.Title.StartsWith("e", StringComparison.CurrentCulture),
            o => o.Title != null && o.Title.StartsWith("RO", StringComparison.OrdinalIgnoreCase),
        ];

        foreach (var condition in conditions)
        {
            var expected = offers.Where(condition.Compile()).Select(o => o.Id);
            await ExpectPagesAsync(string.Join(' ', expected), model.Query().Where(condition), $"{condition}");
        }
        await ExpectPagesAsync("a", model.Query().Where(o => o.Title!.StartsWith('R')));
        Expect.Equal(1L, await model.Query().Where(o => many.Contains(o.Rank)).CountAsync());
        await ExpectInvalidAsync("more than 10000", model.Query().Where(o => many.Append(1).Contains(o.Rank)));
        await ExpectInvalidAsync("is null", model.Query().Where(o => o.Title!.StartsWith(titles[1]!, StringComparison.Ordinal)));
        var cursor = (await model.Query().Where(o => titles.Contains(o.Title)).PageAsync(1)).Next;
        await ExpectInvalidAsync("belongs to a query", model.Query().Where(o => anyCase.Contains(o.Title)), cursor: cursor);
    }

    /// <summary>Checks that a sum equals the C# sum of the documents in key order, including rounding and overflow.</summary>
    public async Task Query_sums_as_CSharp_does()
    {
        var generator = new OfferGenerator(seed: 6);
        var (model, _) = await OffersAsync(generator.Offers(13));
        Offer.Par.Value = 2;
        var offers = await model.QueryAsync().Select(pair => pair.Value).ToListAsync();
        Expression<Func<Offer, bool>>[] conditions =
        [
            o => true, o => false, o => o.IsNew || o.Rank == null, o => o.StarsAbovePar > 0, o => o.Price < 2, o => o.Price < 1e9m,
            o => o.Price != 0.1000000000000000000000000001m && o.Price < 1e9m, o => o.Serial > 0,
        ];

        foreach (var condition in conditions)
        {
            var (query, selected) = (model.Query().Where(condition).OrderBy(o => o.Title), offers.Where(condition.Compile()).ToList());
            async Task AgreeAsync<T>(Func<T> expected, Func<ValueTask<T>> actual) where T : IFormattable =>
                Expect.Equal(await ShownAsync(() => new ValueTask<T>(expected())), await ShownAsync(actual), $"a sum of {condition}");
            await AgreeAsync(() => selected.Sum(o => o.Price), () => query.SumAsync(o => o.Price));
            await AgreeAsync(() => selected.Sum(o => (long?)o.Rank) ?? 0, () => query.SumAsync(o => o.Rank));
            await AgreeAsync(() => (long)selected.Sum(o => (decimal)o.Serial), () => query.SumAsync(o => o.Serial));
            await AgreeAsync(() => selected.Sum(o => (long)o.Debt), () => query.SumAsync(o => o.Debt));
            await AgreeAsync(() => selected.Sum(o => (long)o.StarsAbovePar), () => query.SumAsync(o => o.StarsAbovePar));
            await AgreeAsync(() => selected.Sum(o => (double)o.Ratio), () => query.SumAsync(o => o.Ratio));
        }
    }

    private static async Task<string> ShownAsync<T>(Func<ValueTask<T>> sum)
        where T : IFormattable
    {
        try
        {
            return (await sum()).ToString(null, CultureInfo.InvariantCulture);
        }
        catch (OverflowException)
        {
            return "an overflow";
        }
    }
}
