using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Compares the stored events with each <see cref="TagAttribute"/> and <see cref="DataSubjectAttribute"/> that is new to the book. Marks
/// take effect when an event is written, so older events stay in their streams, and under the keys of their old subjects.
/// </summary>
internal sealed class NewMarks(NameCheck check)
{
    private readonly TagGaps _gaps = new(check);

    private EventCodec Codec => check.Model.Codec;

    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        List<Mark> marks = [.. Tags(), .. Subjects()];
        foreach (var group in marks.GroupBy(mark => mark.Gap?.Since))
        {
            var isComplete = await SearchAsync([.. group], group.Key, cancellationToken).ConfigureAwait(false);
            foreach (var mark in group)
            {
                var isInDoubt = mark.IsChange && (mark.Gap is not null || !mark.IsConfirmed);
                if (mark.Missed is { } first)
                    Report(mark, $"stored events, such as version {first.Version} of '{first.Stream}',");
                else if (isInDoubt && !isComplete)
                    Report(mark, "events that earlier releases may have stored");
                else if (isInDoubt && mark is { Kind: StoredKind.Tags, Holds: null }
                    && await check.IsRunningAsync(cancellationToken).ConfigureAwait(false))
                    Report(mark, "events that the running release may store");
            }
        }
    }

    private void Report(Mark mark, string events)
    {
        // A replaced category has a refusal of its own, and one acceptance is enough.
        var keys = check.Model.Shapes.Keys.FirstOrDefault(keys => keys.Kind == mark.Kind && keys.Name == mark.Event);
        if (keys is not null && mark.Gap is null && check.IsAccepted(keys.Name, keys.AcceptedId))
            return;
        if (mark.Holds is not { } category)
        {
            check.Refuse(mark.Event, mark.Id, mark.Explain(events));
        }
        else if (check.Hold(mark.Event, mark.Id, $"Commands of '{category}' fail. {mark.Explain(events)}") is { } error)
        {
            check.Holds.Categories[category] = error;
            _gaps.Keep(mark.Event, mark.Gap!);
        }
    }

    /// <returns>Whether it has seen all events, or all since the time.</returns>
    private async ValueTask<bool> SearchAsync(List<Mark> marks, DateTimeOffset? since, CancellationToken cancellationToken)
    {
        var search = new BoundedSearch(check.Storage);
        var byType = marks.ToLookup(mark => mark.Event);
        var types = byType.Select(same => same.Key).ToHashSet(StringComparer.Ordinal);
        var lacksEvents = false;
        return await search.InAllAsync(SearchAsync, cancellationToken).ConfigureAwait(false) && !lacksEvents;

        async ValueTask<bool> SearchAsync(StoredJournal journal)
        {
            var from = since is { } time ? await search.FindEarlierAsync(journal, time, cancellationToken).ConfigureAwait(false) : null;
            lacksEvents |= from is null && await journal.LacksEventsAsync(cancellationToken).ConfigureAwait(false);
            return await search.VisitAsync(
                journal, from ?? default, types, each => each.Metadata.Time < since || Examine(each), cancellationToken)
                .ConfigureAwait(false);
        }

        bool Examine(RecordedEvent recorded)
        {
            foreach (var mark in byType[recorded.Type].Where(mark => mark.Missed is null))
            {
                var follows = ShapeSource.Try(() => mark.IsFollowedBy(recorded));
                mark.IsConfirmed |= follows == true;
                mark.Missed = follows == false ? recorded : null;
            }
            return marks.Exists(mark => mark.Missed is null);
        }
    }

    /// <summary>A stored event must also have the tags of the type that an upcast reads it as.</summary>
    private IEnumerable<Mark> Tags()
    {
        var router = check.Model.Aggregates.Select(aggregate => aggregate.Tags).FirstOrDefault(tags => tags is not null);
        foreach (var (name, stored) in Codec.Registered.Types)
        {
            var tags = new[] { stored, Codec.Registered.VersionsOf(stored).Last() }
                .SelectMany(type => router?.ReadersOf(type) ?? [], (type, tag) => (Type: type, Tag: tag))
                .DistinctBy(each => (each.Tag.Aggregate, each.Tag.Source))
                .ToDictionary(each => DeclaredNames.IdOf("tag", name, each.Tag.Aggregate.Category, each.Tag.Source));
            var gaps = _gaps.Compare(name, tags.Keys);
            foreach (var (id, (type, tag)) in tags)
            {
                var gap = gaps.Find(each => each.Tag == id);
                // A deletion takes its aggregate's tag off shared events, so their tags say nothing about a mark that was already there.
                if ((!check.Declare(id) || WasTagged(name, tag)) && gap is null)
                    continue;
                if (WasUntagged(name, tag))
                    _gaps.NoteAdded(id);
                yield return new(StoredKind.Tags, name, gap?.Id ?? id, recorded => HasTag(recorded, type, tag), events =>
                    $"The event '{type}' has the {(gap is null ? "new" : "restored")} tag '{tag.Aggregate.Category}', but {events} were " +
                    $"written without it, so '{tag.Aggregate.StateType}' would lack part of its history. Remove the tag. Add a tagged " +
                    "event type without an upcast instead, and emit it for the existing data with a command.")
                {
                    IsChange = gap is not null || WasUntagged(name, tag),
                    Gap = gap,
                    Holds = gap is { IsOfRollback: false } ? tag.Aggregate.Category : null,
                };
            }
        }
    }

    /// <summary>Whether an earlier release had the event with the tag's properties, and is known to have lacked the tag.</summary>
    private bool WasUntagged(string name, TagReader tag) => check.EarlierKeys.Count > 0
        && !HadCategory(name, tag)
        && check.EarlierShapes.Any(shape => shape.Kind == StoredKind.Event && shape.Name == name && tag.Source.Split(", ")
            .All(property => $"{shape.Text}{shape.Details}".Contains(property, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Whether the tag is only new to the record of names: an earlier release, or the source of an import, had it.</summary>
    private bool WasTagged(string name, TagReader tag) => check.Recorded.Admitted.Count == 0 && HadCategory(name, tag);

    private bool HadCategory(string name, TagReader tag) => check.EarlierKeys.Any(keys => keys.Kind == StoredKind.Tags && keys.Name == name
        && KeyShape.Parse(keys).Any(use => use.Form.Name == tag.Aggregate.Category));

    /// <returns>Null if the tag names no aggregate for this event.</returns>
    private bool? HasTag(RecordedEvent recorded, Type type, TagReader tag)
    {
        var value = WithoutPersonalData(recorded);
        value = value.GetType() == type ? value : Codec.Upcast(value, EventOrigin.Of(recorded));
        var streams = recorded.Tags ?? [recorded.Stream.Value];
        var named = Array.ConvertAll([KeyNaming.Exact, KeyNaming.Preview], naming =>
        {
            var targets = new List<Target>();
            tag.Collect(value, targets, naming);
            return targets;
        });
        return named[0].Count == 0 ? null : named[0].Zip(named[1]).All(both => Has(both.First) || Has(both.Second));

        // A key that only looks like a tenant's was written without a scope.
        bool Has(Target target) =>
            streams.Contains(target.Stream.Value) || streams.Contains(target.In(Codec.Reserved.ScopeOf(recorded.Stream)).Stream.Value);
    }

    /// <summary>An event shows its subjects, but not which member belongs to which. So the record has that.</summary>
    private IEnumerable<Mark> Subjects()
    {
        foreach (var type in Codec.Personal.Types)
        {
            string[] subjects = type.SubjectCategories.Length == 0 ? [""]
                : [.. type.SubjectCategories.Zip(type.SubjectKeys, (category, key) => $"{category} {key.Site.Split('.')[^1]}")];
            string IdOf(PersonalMember member, string subject) => DeclaredNames.IdOf("subject", type.Name, member.Name, subject);
            var wasPersonal = !check.Declare(DeclaredNames.IdOf("personal", type.Name));
            var changed = Array.FindAll(type.Members, member => check.Declare(IdOf(member, subjects[member.Subject])));
            if (changed.Length == 0)
                continue;
            var isMoved = changed.Any(member => subjects.Any(other => check.WasAdmitted(IdOf(member, other))));
            var ids = type.Members.Select(member => IdOf(member, subjects[member.Subject])).Order(StringComparer.Ordinal);
            yield return new(StoredKind.Subjects, type.Name, DeclaredNames.IdOf(ids),
                recorded => SealedBody.Is(recorded.Data.Span) ? !isMoved && HasSubjects(recorded, type) : null, events =>
                $"The personal data in the event '{type.Type}' belongs to another data subject than before. The {events} are encrypted " +
                "for the old one, so forgetting a person would miss them. Restore the old [DataSubject] marks, and add a new event type. " +
                "If you keep the change, forget the old subjects too; an event without the mark had its stream as the subject.")
            {
                IsChange = wasPersonal,
            };
        }
    }

    private bool HasSubjects(RecordedEvent recorded, PersonalType type)
    {
        var value = WithoutPersonalData(recorded);
        var scope = type.Reserved.ScopeOf(recorded.Stream);
        var subjects = type.Subjects.SelectMany(read => read is null ? new[] { recorded.Stream.Value }
            : read(value) is { } name ? new[] { name, type.Reserved.Qualify(scope, new(name)).Value }
            : []);
        return !SealedBody.Read(recorded.Data.Span, out _).Select(part => part.Subject).Except(subjects).Any();
    }

    /// <summary>The keys of personal data cannot be loaded yet, and neither a tag nor a subject is personal.</summary>
    private object WithoutPersonalData(RecordedEvent recorded)
    {
        var personal = Codec.Personal.Types.FirstOrDefault(type => type.Name == recorded.Type);
        var body = recorded.Data.Span;
        return Codec.ReadWithoutUpcasts(recorded.Type, SealedBody.Is(body) ? MemberCipher.Erase(personal, body) : body);
    }

    /// <param name="Kind">Whether it is a tag or the subjects of an event.</param>
    /// <param name="Event">The stored name of the event.</param>
    /// <param name="Id">The id for <c>AcceptShape</c>.</param>
    /// <param name="IsFollowedBy">Whether an event was written with the mark; null if the mark does not apply to it.</param>
    /// <param name="Explain">Makes the message from a description of the events.</param>
    private sealed record Mark(
        StoredKind Kind, string Event, string Id, Func<RecordedEvent, bool?> IsFollowedBy, Func<string, string> Explain)
    {
        /// <summary>Whether earlier releases may have written the event without it. That decides if the search is incomplete.</summary>
        public required bool IsChange { get; init; }

        /// <summary>Set for a tag that has returned, of which only the events since its removal count.</summary>
        public TagGap? Gap { get; init; }

        /// <summary>The category whose commands fail instead of the start, because the release is a rollback.</summary>
        public string? Holds { get; init; }

        public bool IsConfirmed { get; set; }

        public RecordedEvent? Missed { get; set; }
    }
}
