using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>The parked events that subscriptions have noted in their records. They turn into dead letters, so this place comes first.
/// </summary>
internal sealed class ParkedNotes(Book book) : IDataPlace
{
    public async ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken)
    {
        foreach (var (name, state) in await book.Running.Registry.SubscriptionsAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var note in state.Parked.Where(note => note.Partition == owner.Id.Value))
            {
                if (survey.Editor.Deletes(new StreamId(note.Stream)))
                    survey.Changes(StoredLetters.KindOf(LetterKey.OfSubscription(name)));
                else
                    await StoredLetters.SurveyErrorAsync(survey, new(note.Stream), note.Version, note.Reason, false, cancellationToken)
                        .ConfigureAwait(false);
            }
        }
    }

    public async ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken) =>
        await book.Running.Registry.ChangeSubscriptionsAsync(state => Edit(state, owner.Id, editor), cancellationToken)
            .ConfigureAwait(false);

    private static SubscriptionState? Edit(SubscriptionState? state, PartitionId partition, IDataEditor editor)
    {
        if (state is null)
            return null;
        var deleted = state.Parked.Concat(state.Replayed ?? []).Where(note => IsHere(note) && editor.Deletes(new(note.Stream))).ToHashSet();
        var kept = deleted.Count > 0 ? state.WithoutNotes(deleted) : state;
        List<ParkedRecord> edited = [.. kept.Parked.Select(note =>
            IsHere(note) ? note with { Reason = editor.EditError(new(note.Stream), note.Version, note.Reason) } : note)];
        return edited.SequenceEqual(kept.Parked) ? kept : kept with { Parked = edited };

        bool IsHere(ParkedRecord note) => note.Partition == partition.Value;
    }
}
