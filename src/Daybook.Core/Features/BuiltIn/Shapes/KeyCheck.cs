using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Compares how a release names streams and data subjects with what the book has recorded. It writes nothing.</summary>
/// <param name="model">The release.</param>
/// <param name="streams">The book's streams; null if they can change during the check.</param>
internal sealed class KeyCheck(ModelShapes model, StoredStreams? streams)
{
    /// <summary>What to record if the release is admitted.</summary>
    public List<RecordedShape> Additions { get; } = [];

    /// <summary>The changes that keep the book from opening, by category or event.</summary>
    public List<(string Name, string Message)> Refusals { get; } = [];

    /// <summary>The changes that are only reported, such as those of a rollback.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The categories whose keys a later release has changed, each with the error of its commands.</summary>
    public Dictionary<string, string> Outdated { get; } = [];

    /// <param name="recorded">The book's keys, oldest first.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask RunAsync(IReadOnlyList<RecordedShape> recorded, CancellationToken cancellationToken)
    {
        var byName = recorded.ToLookup(each => (each.Kind, each.Name));
        foreach (var keys in model.Keys.Where(each => each.Uses.Length > 0))
        {
            var history = Since([.. byName[(keys.Kind, keys.Name)]], each => each.Supersedes == Supersession.Unused);
            var own = history.FindLastIndex(each => each.Text == keys.Text);
            if (own < 0)
                await CheckNewAsync(keys, Since(history, each => each.Supersedes is not null), cancellationToken).ConfigureAwait(false);
            else
                CheckRollback(keys, history[own], history[(own + 1)..]);
        }
        await new GetterCheck(model, this).RunAsync(recorded, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether this release accepts a change to the form of keys, which covers their getters too.</summary>
    public bool HasAccepted(KeyShape keys) =>
        Additions.Exists(each => each.Kind == keys.Kind && each.Name == keys.Name && each.Supersedes == Supersession.Accepted);

    /// <summary>Reports that a later release has other keys, unless the application accepts that.</summary>
    public void NoteRollback(KeyShape keys, string change, string name, string id)
    {
        if (model.Known.IsAccepted(name, id))
            return;
        var refusal = keys.Kind == StoredKind.Keys ? ", so it refuses the commands of that category. Deploy the later release" : "";
        Warnings.Add($"{keys.Describe(change)} This release has the earlier form{refusal}. {KeyShape.AcceptanceOf(name, id)}");
        if (keys.Kind == StoredKind.Keys)
            Outdated[keys.Name] = Warnings[^1];
    }

    private static List<RecordedShape> Since(List<RecordedShape> history, Predicate<RecordedShape> start) =>
        history[Math.Max(0, history.FindLastIndex(start))..];

    private static string? ChangeOf(KeyShape keys, List<RecordedShape> history) => Enumerable.Reverse(history)
        .Select((stored, age) => new KeyComparison(isLatest: age == 0).ChangeOf(KeyShape.Parse(stored), keys.Uses))
        .FirstOrDefault(change => change is not null);

    /// <summary>Whether it returns to the forms of an earlier release, and differs from that one only by its commands.</summary>
    private static bool FollowsRollback(KeyShape keys, List<RecordedShape> history) =>
        !keys.HasFormsOf(history[^1]) && history.Exists(earlier => keys.HasFormsOf(earlier) && ChangeOf(keys, [earlier]) is null);

    private void CheckRollback(KeyShape keys, RecordedShape own, List<RecordedShape> later)
    {
        if (later.FindLast(each => each.Supersedes is not null) is not { } accepted)
            return;
        var change = new KeyComparison(isLatest: true).ChangeOf(keys.Uses, KeyShape.Parse(accepted));
        // The call that has admitted this release must not cover a rollback to it.
        var id = own.Supersedes == Supersession.Accepted ? TypeShape.IdOf(keys.AcceptedId + accepted.Id) : keys.AcceptedId;
        if (change is not null)
            NoteRollback(keys, change, keys.Name, id);
    }

    private async ValueTask CheckNewAsync(KeyShape keys, List<RecordedShape> history, CancellationToken cancellationToken)
    {
        if (keys.Kind == StoredKind.Grains || ChangeOf(keys, history) is not { } change) // RenamedGrains compares those
            Additions.Add(keys.ToRecord());
        else if (model.Known.IsAccepted(keys.Name, keys.AcceptedId))
            Additions.Add(keys.ToRecord(Supersession.Accepted));
        else if (await IsUnusedAsync(keys, cancellationToken).ConfigureAwait(false))
            Additions.Add(keys.ToRecord(Supersession.Unused));
        else if (FollowsRollback(keys, history))
            Warnings.Add(keys.Explain(change));
        else
            Refusals.Add((keys.Name, keys.Explain(change)));
    }

    /// <summary>Any stream may have had a tagged or personal event, and an open transaction may create one.</summary>
    public async ValueTask<bool> IsUnusedAsync(KeyShape keys, CancellationToken cancellationToken)
    {
        var prefix = keys.Kind == StoredKind.Keys ? $"{keys.Name}/" : "";
        return streams is not null && await streams.VisitAllAsync(IsEmptyAsync, cancellationToken).ConfigureAwait(false);

        async ValueTask<bool> IsEmptyAsync(StoredPartition partition) => partition.Prepared.Count == 0
            && !await partition.StreamsAsync(prefix, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);
    }
}
