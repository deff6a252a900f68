using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Finds the changed states that cannot be rebuilt, because an aggregate's first events are deleted and its snapshot has an earlier shape
/// or fold. It reads the stored book, so it works before the release owns a partition, and while another release does.
/// </summary>
/// <param name="storage">The store of the book.</param>
/// <param name="model">The release.</param>
internal sealed class SnapshotCheck(StoredBook storage, BookModel model)
{
    /// <summary>How many streams of each category and partition are read.</summary>
    private const int Sampled = 256;

    /// <summary>How many are listed to find those with a snapshot.</summary>
    private const int MostListed = 64 * Sampled;

    /// <param name="reshaped">The states that have changed incompatibly.</param>
    /// <param name="earlier">What the book had recorded before this release.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>A message for each state that keeps the book from opening.</returns>
    public async ValueTask<List<string>> RefusalsAsync(
        IReadOnlyList<TypeShape> reshaped, ShapeRecords earlier, CancellationToken cancellationToken)
    {
        var suspects = model.Aggregates
            .Select(each => new Suspect(each, reshaped.Any(state => state.Name == each.Category),
                earlier.Keys.Contains(FoldChanges.Mark) ? FoldChanges.RefusalOf(each, model.Shapes, earlier.Shapes) : null))
            .Where(each => !each.IsSettled).ToList();
        if (suspects.Count == 0)
            return [];
        await foreach (var journal in storage.ReadJournalsAsync(cancellationToken).ConfigureAwait(false))
        {
            await TrySearchAsync(journal, suspects.FindAll(each => !each.IsSettled), cancellationToken).ConfigureAwait(false);
            if (suspects.TrueForAll(each => each.IsSettled))
                break;
        }
        return [.. suspects.Select(each => each.Unreadable ?? each.Outdated).OfType<string>()];
    }

    private async ValueTask TrySearchAsync(StoredJournal journal, List<Suspect> suspects, CancellationToken cancellationToken)
    {
        try
        {
            if (!await journal.LacksEventsAsync(cancellationToken).ConfigureAwait(false)
                || await StoredPartition.ReplayAsync(
                        storage.Ledgers, storage.Coordinator, journal.Partition, withCommands: false, cancellationToken)
                    .ConfigureAwait(false) is not { } partition)
                return;
            foreach (var suspect in suspects)
            {
                var isComplete = await SearchAsync(partition, suspect, cancellationToken).ConfigureAwait(false);
                if (!isComplete && journal.Start.Value > 0) // unlike retention, truncation affects every category
                    suspect.NoteOutdated("some of its aggregates may have");
            }
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            // A journal that is damaged, or was truncated meanwhile, proves nothing.
        }
    }

    /// <returns>False if there are more streams than the sample has.</returns>
    private async ValueTask<bool> SearchAsync(StoredPartition partition, Suspect suspect, CancellationToken cancellationToken)
    {
        var aggregate = suspect.Aggregate;
        var listed = 0;
        var sampled = 0;
        await foreach (var (name, head) in partition.StreamsAsync($"{aggregate.Category}/", cancellationToken).ConfigureAwait(false))
        {
            if (++listed > MostListed || sampled == Sampled || suspect.IsSettled)
                return false;
            if (head.Snapshot.IsNone || model.AggregateOf(new StreamId(name)) != aggregate)
                continue;
            sampled++;
            if (suspect.IsReshaped && await partition.Reader.WhyUnreadableAsync(name, head.View, aggregate, cancellationToken)
                .ConfigureAwait(false) is { } unreadable)
                suspect.Unreadable = $"This release would make aggregates unreadable. {unreadable.Message}";
            else if (suspect is { FoldRemedy: not null, Outdated: null }
                && await partition.Reader.DependsOnSnapshotAsync(name, head.View, cancellationToken).ConfigureAwait(false))
                suspect.NoteOutdated($"'{name}' has");
        }
        return true;
    }

    /// <param name="Aggregate">The state.</param>
    /// <param name="IsReshaped">Whether its shape has changed incompatibly.</param>
    /// <param name="FoldRemedy">The end of the message about its changed fold; null if that needs no acceptance.</param>
    private sealed record Suspect(AggregateModel Aggregate, bool IsReshaped, string? FoldRemedy)
    {
        public string? Unreadable { get; set; }

        public string? Outdated { get; private set; }

        /// <summary>Whether no further stream can change the result.</summary>
        public bool IsSettled => Unreadable is not null || (!IsReshaped && (FoldRemedy is null || Outdated is not null));

        public void NoteOutdated(string subject) => Outdated ??= FoldRemedy is null ? null
            : $"The fold of '{Aggregate.StateType}' has changed, but {subject} lost events and cannot be rebuilt. {FoldRemedy}";
    }
}
