using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>Finds the stored events that a release would read with another meaning.</summary>
/// <param name="model">The program's types.</param>
/// <param name="plan">How they compare with the shapes that the book has recorded.</param>
internal sealed class StoredShapes(BookModel model, ShapePlan plan)
{
    private readonly Dictionary<string, TypeShape> _events =
        model.Shapes.Types.Where(type => type.Kind == StoredKind.Event).ToDictionary(type => type.Name);

    private readonly Dictionary<TypeShape, string> _errors = plan.Mismatches.ToDictionary(found => found.Type, found => found.Message);
    private readonly HashSet<TypeShape> _reported = [];

    /// <summary>The remaining types that would keep the book from opening.</summary>
    public IEnumerable<ReleaseFailure> WithoutEvents => _errors.Where(error => !_reported.Contains(error.Key))
        .Select(error => new ReleaseFailure(error.Key.Name, default, default, error.Value));

    /// <returns>Null if the event keeps its meaning, as far as is known.</returns>
    public string? ErrorOf(RecordedEvent recorded)
    {
        if (!_events.TryGetValue(recorded.Type, out var type))
            return null;
        if (_errors.TryGetValue(type, out var error))
        {
            _reported.Add(type);
            return error;
        }
        if (plan.Accepted.Contains(type.Name) || type.IsOfCustomSerializer)
            return null;
        // The event may be older than the book's first record of shapes.
        var body = model.Codec.Transform.Open(model.Codec.TypeOf(new EventData(recorded.Type, recorded.Data))!, recorded.Data.Span);
        return BodyCheck.IsSuspect(type.Shape, body) && BodyCheck.Loss(type.Shape, body) is { } loss ? type.Explain(loss) : null;
    }
}
