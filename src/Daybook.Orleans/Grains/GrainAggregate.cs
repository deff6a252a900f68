using System.Runtime.CompilerServices;
using Daybook.Projections;
using Daybook.Scheduling;
using Orleans.Storage;

namespace Daybook.Orleans.Grains;

/// <summary>
/// An aggregate as one activation of a grain knows it. Continues where it was called, so that it runs on the activation's own scheduler:
/// only there does <see cref="Known"/> change.
/// </summary>
internal sealed class GrainAggregate<TState>(IDaybook book, BookCatalog catalog, Scheduler scheduler, string key)
    where TState : class
{
    private const int Attempts = 3;

    private readonly AggregateInfo _aggregate = catalog.Aggregate(typeof(TState));
    private readonly AsyncLock _raising = new(scheduler);

    /// <summary>The newest state that was read or made here.</summary>
    public Aggregate<TState> Known { get; private set; } = new(catalog.Aggregate(typeof(TState)).StreamOf(key), StreamVersion.None, null);

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var before = Known.Version;
        var present = await book.ReadAsync<TState>(key, null, cancellationToken);
        // A call that interleaves may have found a newer state. Otherwise a lower version means that the aggregate was deleted.
        if (present.Version >= Known.Version || Known.Version == before)
            Known = present;
    }

    public async Task RaiseAsync(IEnumerable<object> events, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(events);
        var (before, stored) = (Known, events.Select(catalog.Encode).ToArray());
        using var turn = await _raising.EnterAsync(cancellationToken);
        if (Known.Version != before.Version)
            throw new DaybookException(ErrorCode.VersionMismatch,
                $"Another call to the grain has changed '{before.Stream}' from version {before.Version} to {Known.Version}. Nothing was " +
                "written; decide again.");
        switch (await AppendAsync(before, stored, cancellationToken))
        {
            case Outcome.Accepted accepted:
                if (!_aggregate.FoldsWithoutMetadata)
                    await RefreshAsync(CancellationToken.None);
                else if (Known.Version < accepted.Version)
                    Known = before with { Version = accepted.Version, State = _aggregate.Fold(before, stored) };
                break;
            case Outcome.Conflict conflict:
                throw new InconsistentStateException(
                    $"Another writer has written to '{before.Stream}'. Nothing was written here.", $"{conflict.Actual}",
                    $"{before.Version}");
            case var unknown:
                throw new InDoubtException(ErrorCode.Unavailable,
                    $"It is not known whether events were appended to '{before.Stream}': {(unknown as Outcome.InDoubt)?.Cause}");
        }
    }

    public async Task<TState?> ReadStateAsync(StreamVersion at, CancellationToken cancellationToken) =>
        (await book.ReadAsync<TState>(key, at, cancellationToken)).State;

    public async IAsyncEnumerable<ProjectedEvent> ReadAsync(
        StreamVersion? from, ReadDirection direction, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var recorded in book.Streams.ReadAsync(Known.Stream, from, direction, cancellationToken))
        {
            if (await catalog.DecodeAsync(recorded, cancellationToken) is { } body)
                yield return new ProjectedEvent(body, recorded);
        }
    }

    /// <summary>Appends, again under the same id while the outcome is unknown. From then on only that matters: neither a cancellation nor
    /// the refusal of a later attempt says what became of the first.</summary>
    private async Task<Outcome> AppendAsync(Aggregate<TState> to, EventData[] events, CancellationToken cancellationToken)
    {
        var (id, expected) = (new CommandId(scheduler.NewId()), ExpectedVersion.Exactly(to.Version));
        var outcome = await book.Streams.AppendAsync(to.Stream, expected, events, id, null, cancellationToken);
        for (var attempt = 1; outcome is Outcome.InDoubt && attempt < Attempts; attempt++)
        {
            try
            {
                outcome = await book.Streams.AppendAsync(to.Stream, expected, events, id, null, CancellationToken.None);
            }
            catch (DaybookException)
            {
            }
        }
        return outcome;
    }
}
