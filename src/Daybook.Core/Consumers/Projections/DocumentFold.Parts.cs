using System.Runtime.ExceptionServices;
using Daybook.Scheduling;

namespace Daybook.Projections;

// Folds the documents of a batch on several threads. Each document belongs to one part, which applies its events in order.
public sealed partial class DocumentFold<TDocument>
{
    /// <summary>Throws the error that a single thread would have met first, so that the projection parks at the same event.</summary>
    private void ApplyInParts(IPartRunner runner, int count)
    {
        var parts = SplitTouches(count);
        var failures = new PartFailure?[count];
        runner.Run(count, part => failures[part] = ApplyPart(parts[part]));
        failures.MinBy(static failure => failure?.Touch ?? int.MaxValue)?.Error.Throw();
    }

    /// <returns>For each part, the indexes of its events and of the documents that they touch.</returns>
    private List<(int Event, int Touch)>[] SplitTouches(int count)
    {
        var parts = new List<(int Event, int Touch)>[count];
        for (var part = 0; part < count; part++)
            parts[part] = new(_touches.Count / count);
        var touch = 0;
        for (var index = 0; index < _events.Count; index++)
        {
            for (; touch < _events[index].End; touch++)
                parts[_touches[touch].Number % count].Add((index, touch));
        }
        return parts;
    }

    /// <returns>Null if all events were applied.</returns>
    private PartFailure? ApplyPart(List<(int Event, int Touch)> part)
    {
        foreach (var (index, touch) in part)
        {
            try
            {
                ApplyEvent(index, _touches[touch]);
            }
            catch (Exception error)
            {
                return new PartFailure(touch, ExceptionDispatchInfo.Capture(error));
            }
        }
        return null;
    }

    private sealed record PartFailure(int Touch, ExceptionDispatchInfo Error);
}
