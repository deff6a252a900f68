using System.Globalization;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Daybook.Projections;

namespace Daybook.Testing.Compliance;

public abstract partial class ProjectionCompliance
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// Checks ascending and descending sorting for each property type: strings by Unicode code point, numbers and times by value, and enums
    /// by their stored form.
    /// </summary>
    public async Task Query_sorts_each_kind_of_value_in_both_directions()
    {
        string?[] titles = ["", "B", "a", "a ", "ab", "é", "\uFFFD", "😀", null];
        decimal[] prices = [decimal.MinValue, -10m, -9.5m, 0m, 0.05m, 9m, 10m, decimal.MaxValue - 1, decimal.MaxValue];
        double[] weights = [double.MinValue, -1e-7, 0, double.Epsilon, 1e-7, 0.5, 1e21, 1.5e21, double.MaxValue];
        DateTimeOffset[] times =
        [
            DateTimeOffset.MinValue, Noon.AddHours(-1).ToOffset(TimeSpan.FromHours(9)), Noon, Noon.AddTicks(10), Noon.AddSeconds(0.5),
            Noon.AddSeconds(1), Noon.AddHours(1).ToOffset(TimeSpan.FromHours(-9)), Noon.AddYears(1), DateTimeOffset.MaxValue,
        ];
        string[] keys = ["e", "a", "i", "c", "g", "b", "h", "d", "f"];
        var (model, _) = await OffersAsync([.. keys.Select((key, i) => new Offer(key)
        {
            Title = titles[i], Price = prices[i], Weight = weights[i], At = times[i], Rank = i < 8 ? (i - 2) * 5 : null,
            Clock = DateTime.SpecifyKind(times[i].UtcDateTime, i % 2 == 0 ? DateTimeKind.Utc : DateTimeKind.Unspecified),
            Day = new DateOnly(2026, i + 4, 1), State = (OfferState)(i * 2), Seller = new Guid(i << 28, 0, 0, new byte[8]),
            Place = titles[i] is { } city ? new OfferPlace(city) : null, Opens = new TimeOnly(9, 59, 59).Add(TimeSpan.FromSeconds(i / 2d)),
        })]);

        async Task SortsAsync<TValue>(Expression<Func<Offer, TValue>> property)
        {
            await ExpectPagesAsync(string.Join(' ', keys), model.Query().OrderBy(property), $"{property}");
            await ExpectPagesAsync(string.Join(' ', Enumerable.Reverse(keys)), model.Query().OrderByDescending(property), $"{property}");
        }

        await SortsAsync(o => o.Title);
        await SortsAsync(o => o.Price);
        await SortsAsync(o => o.Weight);
        await SortsAsync(o => o.At);
        await SortsAsync(o => o.Clock);
        await SortsAsync(o => o.Rank);
        await SortsAsync(o => o.Day);
        await SortsAsync(o => o.Opens);
        await SortsAsync(o => o.State);
        await SortsAsync(o => o.Seller);
        await SortsAsync(o => o.Place!.City);
    }

    /// <summary>
    /// Checks that documents with equal sort values, such as 1.0 and 1.00, are ordered by document key, in both ascending and descending
    /// queries.
    /// </summary>
    public async Task Query_sorts_ties_by_key()
    {
        var (model, _) = await OffersAsync(
            new Offer("😀") { Price = 1m, At = Noon.ToOffset(TimeSpan.FromHours(14)), Named = OfferState.Closed },
            new Offer("\uFFFD") { Price = 1.00m, At = Noon.ToOffset(TimeSpan.FromHours(-2)), Named = OfferState.Sold },
            new Offer("a") { Price = 1.0m, At = Noon, Named = OfferState.Open },
            new Offer("B") { Price = 1.000m, At = Noon.ToOffset(TimeSpan.FromMinutes(-90)) });

        await ExpectPagesAsync("B a \uFFFD 😀", model.Query());
        await ExpectPagesAsync("B a \uFFFD 😀", model.Query().OrderBy(o => o.Named).OrderByDescending(o => o.Price));
        await ExpectPagesAsync("B a \uFFFD 😀", model.Query().OrderBy(o => o.At));
        await ExpectPagesAsync("B a \uFFFD 😀", model.Query().OrderByDescending(o => o.At));
        await ExpectPagesAsync("😀 a \uFFFD B", model.Query().OrderBy(o => o.Price).ThenBy(o => o.Named));
    }

    /// <summary>Checks that paging works with three sort keys in every combination of directions, including ties and nulls.</summary>
    public async Task Query_pages_through_several_sort_keys()
    {
        var random = new Random(1);
        int? Few() => random.Next(3) is var number and > 0 ? number : null;
        var offers = Enumerable.Range(10, 30).Select(i => new Offer(i.ToString(CultureInfo.InvariantCulture))
        {
            Rank = Few(), Title = Few()?.ToString(CultureInfo.InvariantCulture), IsNew = Few() is null,
        }).ToList();
        var (model, _) = await OffersAsync([.. offers]);

        for (var mix = 0; mix < 8; mix++)
        {
            var (first, second, third) = ((mix & 1) == 0 ? 1 : -1, (mix & 2) == 0 ? 1 : -1, (mix & 4) == 0 ? 1 : -1);
            var query = first > 0 ? model.Query().OrderBy(o => o.Rank) : model.Query().OrderByDescending(o => o.Rank);
            query = second > 0 ? query.ThenBy(o => o.Title) : query.ThenByDescending(o => o.Title);
            query = third > 0 ? query.ThenBy(o => o.IsNew) : query.ThenByDescending(o => o.IsNew);
            var expected = offers.OrderBy(o => first * (o.Rank ?? 9)).ThenBy(o => second * (o.Title ?? "9")[0])
                .ThenBy(o => o.IsNew ? third : 0);
            await ExpectPagesAsync(string.Join(' ', expected.Select(o => o.Id)), query, $"directions {first} {second} {third}");
        }
    }

    /// <summary>
    /// Checks that paging continues at the right place, even if documents on earlier pages, including the last one read, were deleted.
    /// </summary>
    public async Task Query_neither_skips_nor_repeats_documents_when_others_change()
    {
        static Offer Priced(string key, decimal price) => new(key) { Price = price };
        var (model, change) = await OffersAsync(Priced("a", 10), Priced("b", 20), Priced("c", 30), Priced("d", 40), Priced("e", 50));
        var query = model.Query().OrderBy(o => o.Price);
        var first = await query.PageAsync(2);
        Expect.Equal(KeyValuePair.Create("b", Priced("b", 20)), first.Items[1]);

        await change(["a", "b", Priced("early", 5), Priced("late", 35), Priced("e", 1)]);

        var second = await query.PageAsync(3, first.Next);
        Expect.Equal("c late d", string.Join(' ', second.Items.Select(item => item.Key)));
        Expect.True(second.Next is null);
    }

    /// <summary>Checks that a paging cursor is URL-safe, and is rejected if it was altered or belongs to another query.</summary>
    /// <remarks>The bounds of range conditions may change between pages.</remarks>
    public async Task Query_rejects_a_damaged_or_foreign_cursor_and_a_bad_page_size()
    {
        var (model, _) = await OffersAsync(new Offer("a/?") { Title = "&ü ~?>" }, new Offer("b") { Title = "z" });
        DocumentQuery<Offer> Search(decimal most, int stars = 0, string prefix = "") =>
            model.Query(prefix).Where(o => o.Price <= most && o.Stars == stars).OrderBy(o => o.Title);
        var cursor = (await Search(1).PageAsync(1, "")).Next!;
        Expect.Equal(cursor, Uri.EscapeDataString(cursor));
        Expect.Equal("b", (await Search(2).PageAsync(1000, cursor)).Items.Single().Key);

        var flipped = cursor.Select((letter, i) => cursor.Remove(i, 1).Insert(i, letter == 'A' ? "Q" : "A"));
        foreach (var damaged in flipped.Concat([cursor[..^1], cursor[..4], cursor + "AAAA", "%", " ", "\0", "😀"]))
            await ExpectInvalidAsync("damaged", Search(1), cursor: damaged);
        await ExpectInvalidAsync("belongs to a query", Search(1, stars: 1), cursor: cursor);
        await ExpectInvalidAsync("belongs to a query", Search(1, prefix: "b"), cursor: cursor);
        await ExpectInvalidAsync("belongs to a query", Search(1).OrderByDescending(o => o.Title), cursor: cursor);
        await ExpectInvalidAsync("belongs to a query", Search(1).OrderBy(o => o.Day), cursor: cursor);
        await ExpectInvalidAsync("page size", Search(1), size: 0);
        await ExpectInvalidAsync("page size", Search(1), size: 1001);
    }

    private async Task<(IReadModel<Offer> Model, Func<object[], Task> Change)> OffersAsync(params Offer[] offers)
    {
        var (sink, code, script) = (await OpenSinkAsync(), new OfferProjection(), new ProjectionScript(0));
        var writer = sink.Writer(code);
        await writer.StartAsync(script.Partition, new Epoch(1));
        async Task ChangeAsync(object[] events)
        {
            var first = script.Head.Value;
            await writer.ApplyAsync(script.Add(events).Batch(first));
        }

        await ChangeAsync([.. offers]);
        return (sink.ReadModel(code), ChangeAsync);
    }

    /// <summary>Checks the count, one large page, and pages of one, which make every document a cursor.</summary>
    private static async Task ExpectPagesAsync(string expected, DocumentQuery<Offer> query,
        [CallerArgumentExpression(nameof(query))] string what = "", [CallerMemberName] string statement = "")
    {
        var all = await query.PageAsync(1000);
        Expect.Equal(expected, string.Join(' ', all.Items.Select(item => item.Key)), what, statement);
        Expect.Equal<long>(all.Items.Count, await query.CountAsync(), $"the count of {what}", statement);
        string? cursor = null;
        foreach (var (key, _) in all.Items)
        {
            var page = await query.PageAsync(1, cursor);
            Expect.Equal(key, string.Join(' ', page.Items.Select(item => item.Key)), $"a page of {what}", statement);
            cursor = page.Next;
        }
        Expect.True(all.Next is null && cursor is null, $"no cursor on the last page of {what}", statement);
        for (var number = 1; number <= (all.Items.Count / 2) + 2; number++)
        {
            var page = await query.NumberedPageAsync(number, 2);
            Expect.Equal(string.Join(' ', all.Items.Skip(2 * (number - 1)).Take(2).Select(item => item.Key)),
                string.Join(' ', page.Items.Select(item => item.Key)), $"page {number} of {what}", statement);
            Expect.Equal<long>(all.Items.Count, page.TotalCount, $"the total count on page {number} of {what}", statement);
        }
    }

    private static Task ExpectInvalidAsync(
        string words, DocumentQuery<Offer> query, int size = 1, string? cursor = null, [CallerMemberName] string statement = "") =>
        ExpectErrorAsync(error => error is DaybookException { Code: ErrorCode.InvalidArgument }, words,
            () => query.PageAsync(size, cursor).AsTask(), statement);

    private static Task ExpectUnsupportedAsync(string words, DocumentQuery<Offer> query, [CallerMemberName] string statement = "") =>
        ExpectErrorAsync(error => error is ArgumentException, words, () => query.PageAsync(1).AsTask(), statement);

    private static async Task ExpectErrorAsync(Func<Exception, bool> isExpected, string words, Func<Task> run, string statement)
    {
        try
        {
            await run();
        }
        catch (Exception error) when (isExpected(error))
        {
            Expect.True(error.Message.Contains(words, StringComparison.Ordinal), $"'{words}' in '{error.Message}'", statement);
            return;
        }
        throw new ComplianceException($"{statement}: the query should fail with '{words}' but succeeded.");
    }
}
