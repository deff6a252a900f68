namespace Daybook.Projections;

// Notes which streams the documents come from.
public sealed partial class DocumentFold<TDocument> : IOriginFold
{
    private Func<KeyOrigins> _origins = static () => KeyOrigins.None;
    private HashSet<string>? _newOrigins;

    Func<KeyOrigins> IOriginFold.Origins
    {
        set => _origins = value;
    }

    IReadOnlyCollection<string> IOriginFold.NewOrigins => _newOrigins ?? (IReadOnlyCollection<string>)[];

    /// <summary>Such an event counts even without keys, because it may have some once its subject is forgotten.</summary>
    private static bool AddsSubjects(ProjectedEvent projected, KeyOrigins origins) =>
        projected.HasOtherSubject && origins is { AreKnown: true, HasOtherSubjects: false };

    /// <param name="projected">An event that was just planned.</param>
    /// <param name="firstTouch">The index of its first document in the touches.</param>
    /// <param name="origins">What is recorded.</param>
    private void NoteOrigins(ProjectedEvent projected, int firstTouch, KeyOrigins origins)
    {
        _newOrigins ??= new(StringComparer.Ordinal);
        if (HasLookups)
            _newOrigins.Add(KeyOrigins.Mixed);
        if (AddsSubjects(projected, origins))
            _newOrigins.Add(KeyOrigins.Subjects);
        for (var touch = firstTouch; touch < _touches.Count; touch++)
            origins.Explain(projected.Recorded, _touches[touch].Key, _newOrigins);
    }
}
