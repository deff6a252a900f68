using System.Globalization;

namespace Daybook.Core.Model;

// The analyzers compile this folder too, so it uses .NET Standard 2.0 only.

/// <summary>The kinds of JSON values that a shape distinguishes.</summary>
internal enum ShapeKind
{
    /// <summary>A single value: one of the <see cref="Scalars"/>, or whatever a converter writes.</summary>
    Named,
    Nullable,
    List,
    Map,
    Enum,
    Object,
}

/// <summary>How the values of a type are stored. Shapes of recursive types contain themselves.</summary>
internal sealed partial class Shape(ShapeKind kind)
{
    /// <summary>The name of a value about which nothing is known.</summary>
    public const string Any = "any";

    public ShapeKind Kind => kind;

    /// <summary>The name of a single value. An enum has one only in a shape of the running code.</summary>
    public string Name { get; set; } = "";

    /// <summary>The element of a list, the value of a map, or the type that may be null.</summary>
    public Shape? Item { get; set; }

    /// <summary>The key of a map.</summary>
    public Shape? Key { get; set; }

    /// <summary>The members of an object that are read back.</summary>
    public List<ShapeMember> Members { get; } = [];

    /// <summary>The derived types of an object, named by their discriminators.</summary>
    public List<ShapeMember> Variants { get; } = [];

    /// <summary>The JSON property that selects one of the <see cref="Variants"/>.</summary>
    public string Discriminator { get; set; } = "";

    public List<ShapeConstant> Constants { get; } = [];

    /// <summary>Whether only derived types can be read. Not in the text.</summary>
    public bool IsAbstract { get; set; }

    /// <summary>Whether it is a value type other than one of the <see cref="Scalars"/>. Not in the text.</summary>
    public bool IsStruct { get; set; }

    /// <summary>Whether its type cannot hold null, as far as is known.</summary>
    public bool RejectsNull => kind == ShapeKind.Enum || Scalars.IsStruct(Name) || (IsStruct && Name != "JsonElement");

    /// <summary>Whether the object keeps unknown members as extension data. Not in the text.</summary>
    public bool KeepsUnknown { get; set; }

    /// <summary>The members that are written but not read, and whether each holds a value of its own. Not in the text.</summary>
    public Dictionary<string, bool> Unread { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a converter decides how it is stored.</summary>
    public bool IsOpaque => kind == ShapeKind.Named && !Scalars.Contains(Name);

    /// <summary>The same without null.</summary>
    public Shape Underlying => kind == ShapeKind.Nullable ? Item! : this;

    public static Shape Named(string name) => new(ShapeKind.Named) { Name = name };

    public static Shape Of(ShapeKind kind, Shape item, Shape? key = null) => new(kind) { Item = item, Key = key };

    /// <summary>Finds a member as the serializer does, ignoring case.</summary>
    public ShapeMember? Member(string name) => Members.Find(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}

/// <summary>A member of an object.</summary>
/// <param name="name">Its name in JSON.</param>
/// <param name="shape">Its values.</param>
internal sealed partial class ShapeMember(string name, Shape shape)
{
    public string Name { get; } = name;

    public Shape Shape => shape;

    /// <summary>Its name in the code. Not in the text.</summary>
    public string CodeName { get; set; } = name;

    /// <summary>Whether the code expects values that lack it. Not in the text.</summary>
    public bool IsOptional { get; set; }

    /// <summary>Whether the serializer rejects values that lack it. Not in the text.</summary>
    public bool IsRequired { get; set; }
}

/// <summary>A member of an enum.</summary>
/// <param name="name">Its name in the code.</param>
/// <param name="number">Its number.</param>
/// <param name="text">The string that is stored; null if the number is stored.</param>
internal sealed class ShapeConstant(string name, decimal number, string? text)
{
    public string Name => name;

    public decimal Number => number;

    public string? Text => text;

    /// <summary>The string or the number that is stored.</summary>
    public string Stored => text ?? number.ToString(CultureInfo.InvariantCulture);
}
