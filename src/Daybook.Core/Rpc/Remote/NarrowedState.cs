using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Core.Rpc;

/// <summary>Reads the stored form of a state into a type that has fewer members.</summary>
internal static class NarrowedState
{
    /// <returns>Null unless every value of the result comes from the stored form.</returns>
    public static object? Of(ReadOnlyMemory<byte> stored, StateForm form)
    {
        try
        {
            var state = form.Read(stored.Span);
            return form.IsStored && Contains(JsonElement.Parse(stored.Span), JsonElement.Parse(form.Serialized(state))) ? state : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static bool Contains(JsonElement whole, JsonElement part) => whole.ValueKind == part.ValueKind && part.ValueKind switch
    {
        JsonValueKind.Object =>
            part.EnumerateObject().All(member => whole.TryGetProperty(member.Name, out var value) && Contains(value, member.Value)),
        JsonValueKind.Array => whole.GetArrayLength() == part.GetArrayLength() && ContainsItems(whole, part),
        _ => JsonElement.DeepEquals(whole, part),
    };

    /// <summary>Each process enumerates a hash set in another order.</summary>
    private static bool ContainsItems(JsonElement whole, JsonElement part) => whole.EnumerateArray().Zip(part.EnumerateArray())
        .All(pair => Contains(pair.First, pair.Second) || whole.EnumerateArray().Any(item => Contains(item, pair.Second)));
}
