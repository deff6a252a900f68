using System.Linq.Expressions;
using Daybook.Projections.Queries;

namespace Daybook.Testing.Compliance;

public abstract partial class ProjectionCompliance
{
    /// <summary>Checks that a query's condition selects the same documents as it does in C#.</summary>
    public async Task Query_filters_as_the_condition_does_in_memory()
    {
        var (hostile, seller, none) = ("'); drop table x; -- $1 %", new Guid(7, 0, 0, new byte[8]), (int?)null);
        Offer[] offers =
        [
            new("a") { Title = hostile, Price = 0.30m, Rank = 1, Stars = 5, State = OfferState.Sold, At = Noon, Place = new("Rome") },
            new("b") { Title = "", Price = 10m, Rank = 10, IsNew = true, Named = OfferState.Sold, Grade = 'B', Seller = seller },
            new("c") { Price = -9m, Weight = 1e21, Day = new(2026, 3, 1), Clock = Noon.UtcDateTime, Lasting = TimeSpan.FromDays(1) },
        ];
        var (model, _) = await OffersAsync(offers);
        Expression<Func<Offer, bool>>[] conditions =
        [
            o => o.Title == hostile, o => o.Title != hostile, o => o.Title == "", o => o.Title == null, o => o.Title != null,
            o => o.Price == 0.3m, o => o.Price > 0.3m, o => o.Price >= 0.3m, o => o.Price < 0.3m, o => o.Price <= 0.3m,
            o => 0.3m < o.Price, o => 0.3m <= o.Price, o => 0.3m > o.Price, o => 0.3m >= o.Price, o => o.Weight > 1e20,
            o => o.Rank > 9, o => o.Rank != 1, o => o.Rank == none, o => o.Rank < none, o => o.Rank < 1.5m, o => o.Stars >= 4,
            o => o.Rank != null && o.Rank.Value < 9, o => o.IsNew, o => !o.IsNew, o => o.Grade < 'a', o => o.Seller == seller,
            o => o.State == OfferState.Sold, o => o.State < OfferState.Sold, o => o.Named == OfferState.Sold,
            o => o.At == Noon.ToOffset(TimeSpan.FromHours(5)), o => o.At < Noon, o => o.Clock >= Noon.DateTime,
            o => o.Day > new DateOnly(2026, 2, 28), o => o.Lasting == TimeSpan.FromHours(24), o => o.Place == null,
            o => o.Place != null && o.Place.City == "Rome", o => none == null || o.Rank == none, o => hostile == "" || o.IsNew,
            o => o.Rank.HasValue, o => !o.Rank.HasValue, o => o.DayFirst == DateOnly.MinValue,
        ];

        foreach (var condition in conditions)
        {
            var expected = offers.Where(condition.Compile(preferInterpretation: true)).Select(o => o.Id);
            await ExpectPagesAsync(string.Join(' ', expected), model.Query().Where(condition), $"{condition}");
        }
        await ExpectPagesAsync("a", model.Query().Where(o => o.Price > 0).Where(o => !o.IsNew));
    }

    /// <summary>Checks that a query with a key prefix returns only the keys that start with that literal text.</summary>
    public async Task Query_with_a_key_prefix_sees_only_those_keys()
    {
        string[] keys = ["n", "n%/1", "n/", "n/1", "n/\U0010FFFF", "n/\U0010FFFFx", "n0", "\uD7FFx", "\uE000", "\U0010FFFF"];
        var (model, _) = await OffersAsync([.. keys.Select((key, i) => new Offer(key) { Price = i })]);

        foreach (var prefix in keys.Concat(["n%", "\uD7FF", "x"]))
        {
            var expected = keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).ToList();
            await ExpectPagesAsync(string.Join(' ', expected), model.Query(prefix));
            expected.Reverse();
            await ExpectPagesAsync(string.Join(' ', expected), model.Query(prefix).OrderByDescending(o => o.Price));
        }
        await Expect.FailsAsync(ErrorCode.InvalidArgument, () => model.Query("\0").CountAsync().AsTask());
        await Expect.FailsAsync(ErrorCode.InvalidArgument, () => model.Query("\uD83D").CountAsync().AsTask());
    }

    /// <summary>
    /// Checks that a paging cursor works only with its query's key prefix, and cannot reach documents outside that prefix.
    /// </summary>
    public async Task Query_cannot_leave_its_key_prefix_through_a_cursor()
    {
        var (model, _) = await OffersAsync(new Offer("a/1"), new Offer("a/2"), new Offer("b/1"), new Offer("b/2"), new Offer("c/1"));
        var cursor = (await model.Query("a/").PageAsync(1)).Next;
        await ExpectInvalidAsync("belongs to a query", model.Query("b/"), cursor: cursor);
        await ExpectInvalidAsync("belongs to a query", model.Query(), cursor: cursor);
        if (model is not IQueryableReadModel<Offer> queryable)
            return;

        Expect.Equal(5L, await queryable.CountAsync(new QueryPlan(null, [], [])));
        foreach (var (after, expected) in new[] { ("a/1", "b/1 b/2"), ("b/1", "b/2"), ("b/2", ""), ("c", "") })
        {
            var rows = await queryable.FindAsync(new QueryPlan("b/", [], []), new QueryPosition(after, []), 10);
            Expect.Equal(expected, string.Join(' ', rows.Select(row => row.Position.Key)), $"the keys after {after}");
        }
    }

    /// <summary>
    /// Checks that an unsupported query throws even if the read model is still empty, while a supported query returns no results.
    /// </summary>
    public async Task Query_that_is_not_supported_is_rejected_even_without_documents()
    {
        var query = (await OpenSinkAsync()).ReadModel(new OfferProjection()).Query();
        await ExpectPagesAsync("", query.Where(o => o.IsNew).OrderBy(o => o.Price));

        await ExpectUnsupportedAsync("not supported", query.Where(o => o.IsNew || Path.HasExtension(o.Title)));
        await ExpectUnsupportedAsync("not supported", query.Where(o => o.Title!.Reverse().First() == 'a'));
        await ExpectUnsupportedAsync("not a property", query.Where(o => (int)o.Price == 1));
        await ExpectUnsupportedAsync("not a property", query.OrderBy(o => o.Price * 2));
        await ExpectUnsupportedAsync("Length is not serialized", query.OrderBy(o => o.Title!.Length));
        await ExpectUnsupportedAsync("omits Views", query.Where(o => o.Views == 0));
        await ExpectUnsupportedAsync("does not sort", query.OrderBy(o => o.Lasting));
        await ExpectUnsupportedAsync("does not sort", query.OrderBy(o => o.Place));
        await ExpectUnsupportedAsync("does not sort", query.OrderBy(o => o.DayFirst));
        await ExpectUnsupportedAsync("does not sort", query.Where(o => o.Named > OfferState.Open));
        await ExpectUnsupportedAsync("not a single JSON value", query.Where(o => o.Place == new OfferPlace("Rome")));
        await ExpectUnsupportedAsync("compares references", query.Where(o => (object?)o.Title == (object)"Rome"));
        await ExpectInvalidAsync("cannot be serialized", query.Where(o => o.Weight < double.PositiveInfinity));
        await ExpectInvalidAsync("U+0000", query.Where(o => o.Title == "\0"));
        await ExpectInvalidAsync("U+D83D", query.Where(o => o.Title == "\uD83D"));
    }
}
