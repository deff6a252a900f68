using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// A data subject was forgotten. It stands once in each partition, in a stream of the book's own; a projection gets it as any event, and
/// removes there what it has of the subject.
/// </summary>
/// <param name="Subject">The name of the subject, such as <c>customer/17</c>.</param>
/// <param name="At">When its key was erased.</param>
[EventType(Type, ChangesState = false)]
public sealed record DataSubjectForgotten(string Subject, DateTimeOffset At) : IAboutName
{
    internal const string Type = EngineEvents.Forgotten;

    StreamId IAboutName.Name() => new(Subject);

    object IAboutName.About(StreamId name) => this with { Subject = name.Value };
}
