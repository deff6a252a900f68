using System.Text.Json.Serialization;
using Daybook.Core.Modeling;

namespace Daybook.Core.Model;

/// <summary>The types of the engine's own events and states.</summary>
internal static class BookTypes
{
    /// <summary>What reflection would find out about them.</summary>
    public static ExaminedTypes Examined()
    {
        var types = new ExaminedTypes();
        foreach (var type in new[] { typeof(ValueTaken), typeof(ValueFreed), typeof(UniqueValue) })
            types.Add(type, isIdentity: true);
        return types;
    }
}

/// <summary>How they are written.</summary>
[JsonSerializable(typeof(ValueTaken))]
[JsonSerializable(typeof(ValueFreed))]
[JsonSerializable(typeof(UniqueValue))]
internal sealed partial class BookJson : JsonSerializerContext;
