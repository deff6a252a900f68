using System.Linq.Expressions;
using Daybook.Projections;

namespace Daybook.Testing.Compliance;

public abstract partial class ProjectionCompliance
{
    /// <summary>Checks that queries return the same results with indexes as without.</summary>
    /// <remarks>It covers both sort directions, later pages, tenants and changed documents.</remarks>
    public async Task Query_with_indexes_agrees_with_CSharp()
    {
        var generator = new OfferGenerator(seed: 4, IndexedOfferProjection.Properties);
        var (model, stored) = await IndexedOffersAsync(generator);
        string[] prefixes = ["", "", "@tenant:north/", "@tenant:north/", "@tenant:north/2", "@tenant:no", "1"];
        await ExpectAgreementAsync(model, queries: 200, (_, _) =>
        {
            var prefix = generator.Any(prefixes);
            var offers = stored.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(pair => pair.Value);
            var (query, sorted, what) = (model.Query(prefix), offers.OrderBy(_ => 0), $"'{prefix}'");
            for (var keys = generator.Any([0, 1, 1, 2, 3]); keys > 0; keys--)
            {
                var (key, isDescending) = (generator.SortKey(), generator.Any([false, true]));
                query = isDescending ? query.ThenByDescending(key) : query.ThenBy(key);
                sorted = sorted.CreateOrderedEnumerable(key.Compile(preferInterpretation: true), s_sortOrder, isDescending);
                what += $", {(isDescending ? "descending" : "by")} {key}";
            }
            var condition = generator.Any<Expression<Func<Offer, bool>>>([o => true, generator.Condition(), generator.Compound()]);
            return (query.Where(condition), sorted.Where(condition.Compile(preferInterpretation: true)), $"{what}, {condition}");
        });
    }

    /// <summary>Checks that a query with OR conditions on indexed properties returns every document once and in order.</summary>
    public async Task Query_merges_alternatives_from_indexes()
    {
        var (model, stored) = await IndexedOffersAsync(new OfferGenerator(seed: 5));
        OfferState[] states = [OfferState.Closed, OfferState.Open];
        var listed = stored.Where(pair => states.Contains(pair.Value.State)).ToList();
        var query = model.Query().Where(o => states.Contains(o.State));
        static string Keys(IEnumerable<KeyValuePair<string, Offer>> pairs) => string.Join(' ', pairs.Select(pair => pair.Key));

        await ExpectPagesAsync(Keys(listed.OrderByDescending(pair => pair.Value.At)), query.OrderByDescending(o => o.At));
        await ExpectPagesAsync(Keys(listed.OrderBy(pair => pair.Value.State).ThenByDescending(pair => pair.Value.At)),
            query.OrderBy(o => o.State).ThenByDescending(o => o.At));
        await ExpectPagesAsync(Keys(listed.OrderBy(pair => pair.Value.At).ThenByDescending(pair => pair.Value.State)),
            query.OrderBy(o => o.At).ThenByDescending(o => o.State));
        await ExpectPagesAsync(
            Keys(stored.Where(pair => pair.Value.State == OfferState.Sold || pair.Value.Rank == null).OrderBy(pair => pair.Value.At)),
            model.Query().Where(o => o.State == OfferState.Sold || o.Rank == null).OrderBy(o => o.At));
    }

    private async Task<(IReadModel<Offer> Model, List<KeyValuePair<string, Offer>> Stored)> IndexedOffersAsync(OfferGenerator generator)
    {
        var (sink, code, script) = (await OpenSinkAsync(), new IndexedOfferProjection(), new ProjectionScript(0));
        var writer = sink.Writer(code);
        await writer.StartAsync(script.Partition, new Epoch(1));
        string[] streams = ["offer/1", "offer/@tenant:north/1", "offer/@tenant:north/1", "offer/@tenant:north-east/1"];
        foreach (var events in new object[][] { generator.Offers(28), [.. generator.Offers(26), "11", "12"] })
        {
            var first = script.Head.Value;
            var batch = script.Add(events).Batch(first);
            ProjectedEvent InScope(ProjectedEvent e) =>
                e with { Recorded = e.Recorded with { Stream = new(streams[code.KeysOf(e).Single()[^1] % streams.Length]) } };
            await writer.ApplyAsync(batch with { Events = [.. batch.Events.Select(InScope)] });
        }
        var stored = await sink.ReadModel(code).QueryAsync().ToListAsync();
        Expect.True(stored.Exists(pair => pair.Key.StartsWith("@tenant:north/", StringComparison.Ordinal)), "that a tenant has documents");
        return (sink.ReadModel(code), stored);
    }
}
