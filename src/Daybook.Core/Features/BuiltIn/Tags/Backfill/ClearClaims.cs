using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Finds the claims that are named by a personal value itself. 0.1.0 wrote those, and so did releases that did not mark the
/// data yet. They stay until the book is at level 0.7.0.</summary>
internal static class ClearClaims
{
    /// <summary>The events by which aggregates took such claims.</summary>
    public static async IAsyncEnumerable<RecordedEvent> OfAsync(
        CheckedBook book, IReadOnlySet<StreamId> owners, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var model = book.Models.Now;
        var rules = owners.Select(model.AggregateOf).Distinct().Where(aggregate => aggregate is { HoldsPersonalData: true })
            .SelectMany(aggregate => aggregate!.Unique?.Rules ?? []);
        foreach (var rule in rules)
        {
            var clear = book.StreamsAsync(rule.Claims.Category, cancellationToken).Where(rule.IsPlain);
            await foreach (var e in clear.SelectMany(claim => book.Partitions.KeptEventsAsync(claim, cancellationToken))
                .ConfigureAwait(false))
            {
                if (model.Codec.Read(e) is ValueTaken taken && owners.Contains(new StreamId(taken.Owner)))
                    yield return e;
            }
        }
    }
}
