using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>A command, query or prepared value with members that its type does not have in this process.</summary>
/// <param name="Type">The type that has read it.</param>
/// <param name="Known">The changes that the application accepts.</param>
/// <param name="Value">What was sent or stored.</param>
/// <param name="Stamp">The id of the shape in which it was written; null if it does not say.</param>
internal sealed record ForeignBody(TypeShape Type, KnownShapes Known, JsonElement Value, string? Stamp)
{
    /// <param name="type">The type that has read it.</param>
    /// <param name="known">The changes that the application accepts.</param>
    /// <param name="body">The JSON, without a stamp.</param>
    /// <param name="stamp">The id that it had.</param>
    /// <param name="isDoubtful">Whether its enums, and the members that the type computes or ignores, may have another meaning.</param>
    /// <returns>Null if the type reads all of the body.</returns>
    public static ForeignBody? Find(TypeShape type, KnownShapes known, ReadOnlySpan<byte> body, string? stamp, bool isDoubtful)
    {
        try
        {
            var value = JsonElement.Parse(body);
            var unread = UnreadMembers.In(value, type.Shape, writer: null);
            return unread.Exists(member => isDoubtful || member.Value == UnreadValue.Unknown) ? new(type, known, value, stamp) : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null; // a name that is not valid text, which no release writes
        }
    }
}
