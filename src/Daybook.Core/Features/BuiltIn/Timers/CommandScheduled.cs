using System.Text.Json.Serialization;

namespace Daybook.Core.Features;

/// <summary>What is stored of a <see cref="ScheduledCommand"/>.</summary>
/// <param name="Name">The name of the timer in its aggregate.</param>
/// <param name="At">When the command is due, in UTC.</param>
/// <param name="Command">The full name of the command's type.</param>
/// <param name="Body">The command, as the book's serializer writes it.</param>
[EventType("daybook.command-scheduled.v1", ChangesState = false)]
internal sealed record CommandScheduled(string Name, DateTimeOffset At, string Command,
    [property: JsonConverter(typeof(CommandBodyConverter))] byte[] Body);
