using Daybook;
using Daybook.Projections;

namespace Acme.Stock;

/// <summary>A hash of all additions that depends on their sequence.</summary>
public sealed record Chain(int Count, int Hash)
{
    public static Chain After(Chain? before, Added next) =>
        new((before?.Count ?? 0) + 1, unchecked(((before?.Hash ?? 0) * 1_000_003) + next.Count));

    /// <summary>The read model next to a read by transaction.</summary>
    public static async Task<object> CompareAsync(IDaybook book, IReadModel<Chain> model) => new
    {
        Shown = await model.GetAsync("all") ?? new(0, 0),
        Read = await book.Streams.ReadTransactionsAsync().SelectMany(each => each.Events).Select(each => each.Deserialize())
            .OfType<Added>().AggregateAsync(new Chain(0, 0), After),
    };
}

[Projection("chain")]
public class Chains : IDocumentProjection<Chain>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Added ? ["all"] : [];

    public Chain? Apply(string key, Chain? document, ProjectedEvent projected) => Chain.After(document, (Added)projected.Body);
}

[Projection("chain", Version = 2)]
public sealed class NextChains : Chains;
