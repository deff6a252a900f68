using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// The event recorded in every partition when a person's (data subject's) personal data is erased. Handle it in a projection to remove that
/// data from the read model.
/// </summary>
/// <remarks>A projection, reaction, outlet or named subscription that follows the book's order gets only the last copy.</remarks>
/// <param name="Subject">Identifies the person whose data was erased, such as <c>customer/17</c>.</param>
/// <param name="At">When the data subject's encryption key was erased.</param>
[EventType(Type, ChangesState = false)]
public sealed record DataSubjectForgotten(string Subject, DateTimeOffset At) : IAboutName
{
    internal const string Type = EngineEvents.Forgotten;

    StreamId IAboutName.Name() => new(Subject);

    object IAboutName.About(StreamId name) => this with { Subject = name.Value };
}
