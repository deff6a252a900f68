using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>What decides the text of a key. The layout is in docs/reference/stored-types.md.</summary>
/// <param name="Kind">One of the constants, or the name of a .NET type with a fixed format, such as <c>Guid</c>.</param>
internal sealed record KeyForm(string Kind)
{
    public const string Integer = "integer";
    public const string Text = "string";
    public const string Enum = "enum";
    public const string Flags = "flags";
    public const string Composite = "composite";
    public const string Custom = "custom";
    public const string Constant = "constant";

    /// <summary>The text depends on the type that the key has at run time.</summary>
    public const string Any = "any";

    /// <summary>Describes a <see cref="KeyGetter"/> that returns the value which it was given.</summary>
    public const string Given = "given";

    /// <summary>Describes any other getter.</summary>
    public const string Computed = "computed";

    /// <summary>The text of a constant, the class name of a type that formats itself, or the hash of a getter's code.</summary>
    public string? Name { get; init; }

    /// <summary>Its name in a composite key; null if it has none.</summary>
    public string? Member { get; init; }

    /// <summary>The members of a composite key, in order; null if they are not known.</summary>
    public KeyForm[]? Parts { get; init; }

    /// <summary>The texts of an enum's members, with their numbers.</summary>
    public SortedDictionary<string, long>? Values { get; init; }

    /// <summary>The texts that the application's code gave to fixed values. Empty if it could not be tried; null if the type has no such
    /// code, or its code left them unchanged.</summary>
    public SortedDictionary<string, string>? Samples { get; init; }

    public static KeyForm OfConstant(string text) => new(Constant) { Name = text };

    /// <summary>Checks what the deserializer does not.</summary>
    public static bool IsWhole(KeyForm? form) =>
        form is { Kind: not null } and not { Kind: Enum or Flags, Values: null } && Array.TrueForAll(form.Parts ?? [], IsWhole);

    public string ToJson() => JsonSerializer.Serialize(this, KeyFormJson.Default.KeyForm);

    public override string ToString() => this switch
    {
        { Kind: Constant } => $"\"{Name}\"",
        { Parts: { } parts } => $"({string.Join(", ", parts.Select(part => $"{part} {part.Member}".TrimEnd()))})",
        _ => Name ?? Kind,
    };
}

/// <summary>A place in the code that makes a stored name.</summary>
/// <param name="Site">The place, such as <c>Sell.Seat</c>.</param>
/// <param name="Form">What it makes.</param>
internal sealed record KeyUse(string Site, KeyForm Form);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeyUse[]))]
internal sealed partial class KeyFormJson : JsonSerializerContext;
