using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// The event recorded in every partition when a data subject is forgotten. Handle it in a projection to remove the subject's personal data
/// from the read model.
/// </summary>
/// <param name="Subject">The name of the subject, such as <c>customer/17</c>.</param>
/// <param name="At">When the data subject's encryption key was erased.</param>
[EventType(Type, ChangesState = false)]
public sealed record DataSubjectForgotten(string Subject, DateTimeOffset At) : IAboutName
{
    internal const string Type = EngineEvents.Forgotten;

    StreamId IAboutName.Name() => new(Subject);

    object IAboutName.About(StreamId name) => this with { Subject = name.Value };
}
