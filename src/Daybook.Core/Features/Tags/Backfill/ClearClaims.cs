using System.Runtime.CompilerServices;

namespace Daybook.Core.Features;

/// <summary>Finds the claims that are named by a personal value itself. 0.1.0 wrote those, and so does a release that does not mark the
/// data yet. Forgetting the person does not change them.</summary>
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
            await foreach (var claim in book.StreamsAsync(rule.Claims.Category, cancellationToken).ConfigureAwait(false))
            {
                foreach (var e in rule.IsHashed(claim) ? [] : await EventsAsync(book, claim, cancellationToken).ConfigureAwait(false))
                {
                    if (model.Codec.Read(e.Type, e.Data.Span) is ValueTaken taken && owners.Contains(new StreamId(taken.Owner)))
                        yield return e;
                }
            }
        }
    }

    private static async Task<List<RecordedEvent>> EventsAsync(CheckedBook book, StreamId claim, CancellationToken cancellationToken)
    {
        var events = new List<RecordedEvent>();
        try
        {
            await foreach (var e in book.Partitions.ReadEventsAsync(claim, null, ReadDirection.Backwards, cancellationToken)
                .ConfigureAwait(false))
                events.Add(e);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            // The rest of the stream is gone.
        }
        return events;
    }
}
