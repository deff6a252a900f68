using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Applies <see cref="BodyCheck"/> to bodies that are read with other options than the book's, as over HTTP.</summary>
internal static class UnsettableMembers
{
    /// <summary>Null for the types whose members can all be set, which need no check.</summary>
    private static readonly ConditionalWeakTable<JsonTypeInfo, Shape?> s_shapes = [];

    /// <param name="value">What was read.</param>
    /// <param name="body">What it was read from.</param>
    /// <param name="contract">How it was read.</param>
    /// <returns>The member that the body gives and the value has lost, with the remedy; null if there is none.</returns>
    public static string? Loss(object value, ReadOnlySpan<byte> body, JsonTypeInfo contract) =>
        s_shapes.GetValue(contract, ShapeOf) is { } shape && BodyCheck.IsSuspect(shape, body)
            ? BodyCheck.Loss(shape, body, () => JsonSerializer.SerializeToUtf8Bytes(value, contract))
            : null;

    private static Shape? ShapeOf(JsonTypeInfo contract)
    {
        var shapes = new ContractShapes(contract.Options);
        var shape = shapes.Of(contract.Type);
        return shapes.HasUnsettable ? shape : null;
    }
}
