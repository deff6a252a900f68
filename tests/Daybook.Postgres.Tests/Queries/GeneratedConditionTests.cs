using System.Globalization;
using System.Linq.Expressions;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;

#pragma warning disable DAYBOOK900 // a test looks at the plan that the sink gets

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Random conditions and totals over random documents give the results of LINQ to Objects.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class GeneratedConditionTests(SharedPostgres postgres) : ParcelSinks(postgres)
{
    private readonly ParcelGenerator _generator = new(seed: 1);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Conditions_agree_with_LINQ(string sink)
    {
        var parcels = Parcels(40);
        var model = await FillAsync(sink, parcels);
        var single = Enumerable.Range(0, Tier.Size(1, 40)).SelectMany(_ => _generator.InSql().Concat(_generator.InProcess()));
        foreach (var condition in single.Concat(Enumerable.Range(0, Tier.Size(60, 3000)).Select(_ => _generator.Condition())))
        {
            var query = model.Query().Where(condition);
            var matches = parcels.Where(condition.Compile()).ToList();
            var isSorted = _generator.Any(false, true);
            var expected = matches.OrderBy(parcel => isSorted ? parcel.Count : 0).Select(parcel => parcel.Id);

            var found = $"{await IdsAsync(isSorted ? query.OrderBy(o => o.Count) : query)}; {await query.CountAsync()}";

            var right = $"{string.Join(' ', expected)}; {matches.Count}";
            Assert.True(right == found, $"{condition}: {found}, not {right}");
        }
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Groups_and_totals_agree_with_LINQ(string sink)
    {
        var parcels = Parcels(40);
        var model = await FillAsync(sink, parcels);
        for (var i = 0; i < Tier.Size(6, 300); i++)
        {
            var condition = i == 0 ? o => true : i == 1 ? o => o.Id < 0 : _generator.Condition();
            var query = model.Query().Where(condition);
            var all = parcels.Where(condition.Compile()).ToList();
            void Same<T>(T expected, T found) => Assert.Equal((condition.ToString(), expected), (condition.ToString(), found));
            async Task GroupsAsync<TKey, T>(Expression<Func<Parcel, TKey>> key, Expression<Func<IGrouping<TKey, Parcel>, T>> result) =>
                Assert.Equal(all.GroupBy(key.Compile()).Select(result.Compile()), await query.GroupBy(key).SelectAsync(result));

            await GroupsAsync(o => o.Care, g => new { g.Key, Count = g.Count(), Sum = g.Sum(o => o.Serial), Top = g.Max(o => o.Limit) });
            await GroupsAsync(o => new { o.At.Year, o.Pickup }, g => new { g.Key.Year, g.Key.Pickup, Least = g.Min(o => o.Price) });
            await GroupsAsync(o => o.Note, g => new { g.Key, Count = g.LongCount(), Mean = g.Average(o => o.Limit) });
            await GroupsAsync(o => o.At, g => new { g.Key.Offset, Sum = g.Sum(o => o.Price * o.Sizes.Count) });
            await GroupsAsync(o => o.Tags.Contains("a"), g => new { g.Key, Sum = g.Sum(o => o.Weight), Last = g.Max(o => o.Due) });
            Assert.Equal(all.Select(o => o.Title).Distinct(), await query.DistinctAsync(o => o.Title));
            Assert.Equal(all.Select(o => o.Price).Distinct(), await query.DistinctAsync(o => o.Price));
            Same(all.Min(o => o.Limit), await query.MinAsync(o => o.Limit));
            Same(all.Max(o => o.Limit), await query.MaxAsync(o => o.Limit));
            Same(all.Max(o => (DateTimeOffset?)o.At), await query.MaxAsync(o => (DateTimeOffset?)o.At));
            Same(all.Max(o => (DayOfWeek?)o.Pickup), await query.MaxAsync(o => (DayOfWeek?)o.Pickup));
            Same(all.Min(o => (decimal?)(o.Price - o.Paid)), await query.MinAsync(o => (decimal?)(o.Price - o.Paid)));
            Same(all.Average(o => (decimal?)o.Price), await query.AverageAsync(o => o.Price));
            Same(all.Average(o => (int?)o.Count), await query.AverageAsync(o => o.Count));
            Same(all.Average(o => (double?)o.Weight), await query.AverageAsync(o => o.Weight));
            Same(all.Sum(o => o.Price * o.Paid), await query.SumAsync(o => o.Price * o.Paid));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task PostgreSQL_runs_the_usual_conditions_and_their_negations_alone()
    {
        var model = (PostgresReadModel<Parcel>)await FillAsync("PostgreSQL", Parcels(1));

        var conditions = _generator.InSql().SelectMany(each => new[] { each, each.Update(Expression.Not(each.Body), each.Parameters) });

        Assert.Empty(conditions.Where(each => QueryTranslation.PlanOf(model.Query().Where(each), model) is null).Select(each => $"{each}"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task What_is_missing_counts_as_null_or_empty(string sink)
    {
        var parcel = Parcels(1)[0] with { Note = null, Tags = null!, Lines = null!, Stock = null!, Count = 0, Price = decimal.MaxValue };
        var query = (await FillAsync(sink, [parcel])).Query();
        Expression<Func<Parcel, bool>>[] falsehoods =
        [
            o => o.Note!.Contains('a'), o => o.Note!.Length >= 0, o => o.Tags.Contains("a"), o => o.Lines.Any(), o => o.Tags.Length != 0,
            o => !o.Lines.All(line => line.Quantity > 0), o => o.Stock["a"] >= 0, o => o.Stock.ContainsKey("a"), o => o.Labels["x"] != null,
            o => o.Serial / o.Count >= 0, o => o.Price * 2 > 0, o => o.Title[1000] == 'a', o => o.Title.Substring(1000) == "",
            o => DateTime.MaxValue.AddDays(o.Count + 1).Year > 0, o => int.Parse(o.Title + "x", CultureInfo.InvariantCulture) > 0,
            o => o.Title.Substring(o.Count - 1) == "", o => DateTime.MinValue - TimeSpan.FromDays(o.Count + 1) < o.Due,
        ];

        foreach (var condition in falsehoods)
        {
            var negation = condition.Update(Expression.Not(condition.Body), condition.Parameters);
            var counts = (await query.Where(condition).CountAsync(), await query.Where(negation).CountAsync());
            Assert.Equal($"{condition} (0, 1)", $"{condition} {counts}");
        }
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData("memory"), InlineData("PostgreSQL")]
    public async Task Bad_shapes_and_values_are_refused_with_a_remedy(string sink)
    {
        var query = (await FillAsync(sink, Parcels(30))).Query();
        static async Task RefusedAsync<TError>(string words, Func<Task> ask)
            where TError : Exception => Assert.Contains(words, (await Assert.ThrowsAsync<TError>(ask)).Message, StringComparison.Ordinal);
        Task Count(Expression<Func<Parcel, bool>> condition) => query.Where(condition).CountAsync().AsTask();
        string? nothing = null;

        await RefusedAsync<ArgumentException>("'o.Sizes.Sum()' is not supported. Use", () => Count(o => o.Sizes.Sum() > 1));
        await RefusedAsync<ArgumentException>("compares references", () => Count(o => o.Tags == o.Zones.ToArray()));
        await RefusedAsync<ArgumentException>("'g.First()' is not supported. A group offers",
            () => query.GroupBy(o => o.Care).SelectAsync(g => g.First()).AsTask());
        await RefusedAsync<ArgumentException>("anonymous object", () => query.DistinctAsync(o => new Version(o.Id, o.Count)).AsTask());
        await RefusedAsync<ArgumentException>("ThenBy", () => query.OrderBy(o => new { o.Id, o.Count }).PageAsync(1).AsTask());
        await RefusedAsync<InvalidOperationException>("Cast it to Int32?", () => query.DistinctAsync(o => o.Stock["none"]).AsTask());
        await RefusedAsync<ArgumentException>("sort the result", () => query.OrderBy(o => o.Id).DistinctAsync(o => o.Care).AsTask());
        await RefusedAsync<InvalidOperationException>("Int32?", () => query.Where(o => o.Id < 0).MinAsync(o => o.Count).AsTask());
        await RefusedAsync<DaybookException>("is null", () => Count(o => o.Title.Contains(nothing!)));
        await RefusedAsync<DaybookException>("is null", () => Count(o => o.Stock.ContainsKey(nothing!)));
        await RefusedAsync<DaybookException>("U+0000", () => Count(o => o.Title.Contains("a\0")));
        await RefusedAsync<DaybookException>("more than 100 values", () => Count(o => Enumerable.Range(0, 101).Any(n => o.Count > n)));
        var cursor = (await query.Where(o => !o.Tags.Contains("x")).PageAsync(1)).Next;
        await RefusedAsync<DaybookException>("other conditions",
            () => query.Where(o => !o.Tags.Contains("y")).PageAsync(1, cursor).AsTask());
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData("memory"), InlineData("PostgreSQL")]
    public async Task Bad_argument_fails_a_query_instead_of_matching_nothing(string sink)
    {
        var query = (await FillAsync(sink, Parcels(3))).Query();
        Task Count(Expression<Func<Parcel, bool>> condition) => query.Where(condition).CountAsync().AsTask();
        var position = -1;
        var format = "Q";

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Count(o => o.Title.Substring(position) == ""));
        await Assert.ThrowsAsync<IndexOutOfRangeException>(() => Count(o => o.Title[position] == 'a'));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Count(o => Math.Round(o.Price, position) > 0));
        await Assert.ThrowsAsync<FormatException>(() => Count(o => o.Count.ToString(format, CultureInfo.InvariantCulture) == ""));
        await Assert.ThrowsAsync<ArgumentException>(() => Count(o => o.Title.Replace("", "x") == ""));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Group_counts_by_a_condition_and_a_computed_decimal_keeps_its_places(string sink)
    {
        var parcels = Parcels(30).Select(parcel => parcel with { Price = 19.99m }).ToList();
        var query = (await FillAsync(sink, [.. parcels])).Query();

        var counts = await query.GroupBy(o => o.Care).SelectAsync(g => new { g.Key, Late = g.Count(o => o.Id > 10) });
        var most = await query.MaxAsync(o => o.Price * 0.123456789m);

        Assert.Equal(parcels.GroupBy(o => o.Care).Select(g => new { g.Key, Late = g.Count(o => o.Id > 10) }), counts);
        Assert.Equal("2.46790121211", most.ToString(CultureInfo.InvariantCulture));
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData("memory"), InlineData("PostgreSQL"), Soak]
    public async Task Too_many_groups_are_refused(string sink)
    {
        var query = (await FillAsync(sink, Parcels(10_001))).Query();

        var error = await Assert.ThrowsAsync<DaybookException>(() => query.DistinctAsync(o => o.Id).AsTask());

        Assert.Contains("more than 10000 groups", error.Message, StringComparison.Ordinal);
        Assert.Equal(10_000, (await query.Where(o => o.Id > 0).DistinctAsync(o => o.Id)).Count);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Page_holds_what_it_selects_or_joins(string sink)
    {
        var parcels = Parcels(5);
        var model = await FillAsync(sink, parcels);
        var pairs = model.Query().Where(o => o.Id > 0).Join(model, o => o.Id == 2 ? null : $"{o.Id + 1:D5}", (o, next) => (o.Id, next?.Id));

        var first = await pairs.PageAsync(3);
        var titles = await model.Query().Select(o => o.Title).NumberedPageAsync(2, 2);

        Assert.Equal([(1, 2), (2, null), (3, 4)], first.Items.Select(item => item.Value));
        Assert.Equal([new("00004", (4, null))], (await pairs.PageAsync(3, first.Next)).Items);
        Assert.Equal([parcels[2].Title, parcels[3].Title], titles.Items.Select(item => item.Value));
        Assert.Equal(5, titles.TotalCount);
    }

    private List<Parcel> Parcels(int count) => [.. Enumerable.Range(0, count).Select(_generator.Parcel)];
}
