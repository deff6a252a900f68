using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>A state that has lost its streams, because its category has changed.</summary>
/// <param name="Event">An event under the old category that the state takes.</param>
/// <param name="Message">The cause and the remedy.</param>
internal sealed record RenamedState(RecordedEvent Event, string Message);

/// <summary>
/// Finds a state whose class was renamed without keeping its category, so that all its aggregates seem to be new. It is a state that came
/// with a later release, has no streams, and takes the events of a recorded category that no state has any more, or whose
/// present state takes none of them.
/// </summary>
/// <param name="model">The release. It must have read the book's shapes before a search.</param>
/// <param name="streams">The book.</param>
/// <param name="isGivenUp">Whether a category that the model lacks is not just waiting for its plugin.</param>
internal sealed partial class RenamedStates(BookModel model, StoredStreams streams, Func<string, bool> isGivenUp)
{
    private const int Sampled = 16;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is such a state.</exception>
    public async ValueTask RequireNoneAsync(ILogger logger, CancellationToken cancellationToken)
    {
        if (await FindAsync(cancellationToken).ConfigureAwait(false) is not { } renamed)
            return;
        LogRenamed(logger, renamed.Message);
        throw new DaybookException(ErrorCode.InvalidArgument, renamed.Message);
    }

    public async Task<RenamedState?> FindAsync(CancellationToken cancellationToken)
    {
        var suspects = OfMissingCategories().Concat(OfReusedCategories()).ToList();
        if (suspects.Count == 0 || !await streams.VisitAllAsync(NarrowAsync, cancellationToken).ConfigureAwait(false))
            return null;
        if (suspects.Find(each => each.Taken is not null) is not { Taken: { } taken, State: var state, Shape: var shape } found)
            return null;
        var swap = found.Owner is null ? "" : $", and give '{found.Owner.StateType}' another one";
        return new(taken,
            $"The state '{state.StateType}' has the new category '{state.Category}', but its events are in streams such as " +
            $"'{taken.Stream}'. If the class was renamed, keep its category with [Aggregate(\"{found.Category}\")]{swap}. " +
            $"If it is another aggregate, call AcceptShape(\"{shape.Name}\", \"{shape.Id}\") on the builder.");

        async ValueTask<bool> NarrowAsync(StoredPartition partition)
        {
            foreach (var suspect in suspects.ToArray())
            {
                if (await IsClearedAsync(suspect, partition, cancellationToken).ConfigureAwait(false))
                    suspects.Remove(suspect);
            }
            return suspects.Count > 0;
        }
    }

    private IEnumerable<Suspect> OfMissingCategories()
    {
        var known = model.Shapes.Known;
        var missing = known.Categories.Keys.Except(model.Aggregates.Select(each => each.Category)).Except(known.Retired);
        foreach (var category in missing.Where(isGivenUp))
        {
            foreach (var state in model.Aggregates)
            {
                var cameLater = known.Categories.GetValueOrDefault(state.Category, int.MaxValue) > known.Categories[category];
                if (cameLater && state.Form.Shapes is var (shape, _) && !known.IsAccepted(shape))
                    yield return new Suspect(category, state, shape, IsNew: !known.Categories.ContainsKey(state.Category));
            }
        }
    }

    /// <summary>Another state may have taken the old category. That is possible only if a new state takes an event from an earlier
    /// release that no recorded state takes, so an ordinary new state costs no search.</summary>
    private IEnumerable<Suspect> OfReusedCategories()
    {
        var known = model.Shapes.Known;
        var recorded = model.Aggregates.Where(each => known.Categories.ContainsKey(each.Category)).ToList();
        foreach (var state in model.Aggregates.Except(recorded))
        {
            var earlierEvents = state.Codec.Registered.Types.Where(each => known.HasEvent(each.Key)).Select(each => each.Value);
            var takesOrphan = earlierEvents.Any(type => state.Expects(type) && !recorded.Exists(each => each.Expects(type)));
            if (!takesOrphan || state.Form.Shapes is not var (shape, _) || known.IsAccepted(shape))
                continue;
            foreach (var owner in recorded)
                yield return new Suspect(owner.Category, state, shape, IsNew: true) { Owner = owner };
        }
    }

    /// <summary>Whether the state has streams, or takes no event of a full sample of the old category.</summary>
    private static async ValueTask<bool> IsClearedAsync(Suspect suspect, StoredPartition partition, CancellationToken cancellationToken)
    {
        var own = partition.StreamsAsync($"{suspect.State.Category}/", cancellationToken);
        if (suspect.Category.StartsWith($"{suspect.State.Category}/", StringComparison.Ordinal))
            own = own.Where(stream => !stream.Name.StartsWith($"{suspect.Category}/", StringComparison.Ordinal));
        if (await own.AnyAsync(cancellationToken).ConfigureAwait(false))
            return true;
        var sample = partition.StreamsAsync($"{suspect.Category}/", cancellationToken).Take(Sampled - suspect.StreamsRead);
        await foreach (var (name, head) in sample.ConfigureAwait(false))
        {
            suspect.StreamsRead++;
            var latest = partition.Reader.BackwardsAsync(name, head.View, head.View.Version, cancellationToken).UntilTruncated();
            suspect.Taken ??= TakenOf(suspect, await latest.Take(Sampled).ToListAsync(cancellationToken).ConfigureAwait(false));
        }
        return suspect is { Taken: null, StreamsRead: Sampled };
    }

    private static RecordedEvent? TakenOf(Suspect suspect, List<RecordedEvent> events)
    {
        if (suspect.Owner is { } owner && events.Exists(each => Takes(owner, each)))
            return null;
        // An event with tags belongs to other aggregates too, so it does not count against a state that the book has admitted before.
        return events.Find(each => (suspect.IsNew || each.Tags is null or []) && Takes(suspect.State, each));
    }

    private static bool Takes(AggregateModel state, RecordedEvent recorded)
    {
        var registered = state.Codec.Registered;
        if (registered.Types.GetValueOrDefault(recorded.Type) is not { } stored)
            return false;
        // The keys of personal data cannot be loaded yet. For such an event, the declared results of the upcasts must do.
        var read = ShapeSource.Try(() => state.Codec.Read(recorded));
        return state.Expects(read?.GetType() ?? registered.VersionsOf(stored).Last());
    }

    [LoggerMessage(1230, LogLevel.Error, "A state type no longer matches its stored streams: {Finding}")]
    private static partial void LogRenamed(ILogger logger, string finding);

    /// <summary>A state that may be the former owner of a category.</summary>
    private sealed record Suspect(string Category, AggregateModel State, TypeShape Shape, bool IsNew)
    {
        /// <summary>The state that has the category now; null if none has.</summary>
        public AggregateModel? Owner { get; init; }

        public int StreamsRead { get; set; }

        /// <summary>An event in that category that the state has a method for.</summary>
        public RecordedEvent? Taken { get; set; }
    }
}
