using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>What the text of a shape leaves out about a value. The names are recorded; see docs/reference/stored-types.md.</summary>
internal sealed record ValueFacts
{
    public bool Struct { get; set; }

    public bool Abstract { get; set; }

    /// <summary>The list is stored as a base64 string.</summary>
    public bool Base64 { get; set; }

    public bool Set { get; set; }

    /// <summary>Whether the items may be null; null if their type has no annotation.</summary>
    public bool? NullItems { get; set; }

    /// <summary>The number may be written as a string.</summary>
    public bool Quoted { get; set; }

    /// <summary>The number is not read from a string.</summary>
    public bool Strict { get; set; }

    /// <summary>The object rejects unknown members.</summary>
    public bool Closed { get; set; }

    /// <summary>The object writes extension data.</summary>
    public bool Open { get; set; }

    /// <summary>The shapes of the members that are written but not read, by name.</summary>
    public SortedDictionary<string, string>? Computed { get; set; }

    /// <summary>What its converter has written for some fixed values.</summary>
    public List<ValueSample>? Samples { get; set; }
}

/// <summary>The same about a member of an object, or a derived type.</summary>
internal sealed record MemberFacts
{
    /// <summary>Its name in the code, if that differs from the stored name.</summary>
    public string? Code { get; set; }

    /// <summary>Whether a member of a reference type may be null; null if it has no annotation.</summary>
    public bool? Null { get; set; }

    public bool Optional { get; set; }

    public bool Required { get; set; }

    /// <summary>It is not always written.</summary>
    public bool Omitted { get; set; }

    /// <summary>The JSON of the value that it gets when a stored value lacks it; null if that is not a constant.</summary>
    public string? Default { get; set; }

    /// <summary>The discriminator of the derived type is a number.</summary>
    public bool Numbered { get; set; }

    /// <summary>With a custom serializer: its place among the members of its type, from 1.</summary>
    public int Position { get; set; }

    /// <summary>With a custom serializer: its attributes.</summary>
    public string? Marks { get; set; }
}

/// <summary>A stored value and its meaning.</summary>
/// <param name="Json">What is stored.</param>
/// <param name="Meaning">See <see cref="ValueLayout.MeaningOf"/>; null if only the JSON is known.</param>
internal sealed record ValueSample(string Json, string? Meaning = null);

/// <summary>The type that a shape of the running code describes.</summary>
/// <param name="type">The type.</param>
/// <param name="converter">The converter of the member that holds its values; null for none.</param>
/// <param name="options">How it is stored.</param>
internal sealed class ShapeSource(Type type, JsonConverter? converter, JsonSerializerOptions options)
{
    public Type Type => Nullable.GetUnderlyingType(type) ?? type;

    /// <summary>Null if the type cannot be serialized.</summary>
    public JsonTypeInfo? Contract => field ??= (converter is null ? options : WithConverter(converter)).ContractOf(type);

    /// <returns>Null if the JSON cannot be read.</returns>
    public object? TryRead(string json) => Try(() => JsonSerializer.Deserialize(json, Contract!));

    /// <returns>Null if the value cannot be written.</returns>
    public string? TryWrite(object? value) => Try(() => JsonSerializer.Serialize(value, Contract!));

    /// <summary>Runs code of the application, which may throw anything for a value that it does not expect.</summary>
    public static T? Try<T>(Func<T?> run)
    {
        try
        {
            return run();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return default;
        }
    }

    private JsonSerializerOptions WithConverter(JsonConverter first)
    {
        var changed = new JsonSerializerOptions(options);
        changed.Converters.Insert(0, first);
        changed.MakeReadOnly();
        return changed;
    }
}

internal sealed partial class Shape
{
    /// <summary>Null if they were not recorded, or not yet inspected.</summary>
    public ValueFacts? Facts { get; set; }

    /// <summary>Null in a recorded shape.</summary>
    public ShapeSource? Source { get; set; }
}

internal sealed partial class ShapeMember
{
    /// <inheritdoc cref="Shape.Facts"/>
    public MemberFacts? Facts { get; set; }

    /// <inheritdoc cref="Shape.Source"/>
    public JsonPropertyInfo? Property { get; set; }
}
