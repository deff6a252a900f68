namespace Daybook.Core.Model;

/// <summary>What a change of a type does to stored values.</summary>
internal enum ShapeEffect
{
    /// <summary>A member is lost or of another type.</summary>
    Member,

    /// <summary>A member that the code needs is missing.</summary>
    Missing,

    /// <summary>The JSON is read as before, but an enum value means something else.</summary>
    Meaning,

    /// <summary>The values that use a removed name cannot be read. All others are unaffected.</summary>
    SomeUnreadable,

    /// <summary>The JSON is read without an error, but as another value than before.</summary>
    Misread,
}

/// <summary>How to recognize a stored value that a change affects.</summary>
internal enum ShapeSign
{
    /// <summary>Any value but null.</summary>
    Value,
    Null,

    /// <summary>A value that the code cannot read and write back unchanged.</summary>
    Unfit,

    /// <summary>A list with an item that appears twice.</summary>
    Repeats,

    /// <summary>An object with a certain member.</summary>
    Has,

    /// <summary>An object without a certain member.</summary>
    Lacks,

    /// <summary>A certain enum member or derived type.</summary>
    Is,
}

/// <summary>An incompatible difference between stored values and the code that reads them.</summary>
/// <param name="effect">What it does to the values.</param>
/// <param name="text">The member and what happens to it. <see cref="Join"/> makes a message of it.</param>
internal sealed class ShapeChange(ShapeEffect effect, string text)
{
    public ShapeEffect Effect => effect;

    public string Text => text;

    /// <summary>The index of the stored shape, among those that were compared.</summary>
    public int Origin { get; set; }

    /// <summary>The part of the stored shape whose values are affected.</summary>
    public Shape? Stored { get; private set; }

    /// <summary>What reads them: the code for <see cref="ShapeSign.Unfit"/>, or the shape whose default they have had.</summary>
    public Shape? Code { get; private set; }

    public ShapeSign Sign { get; private set; }

    /// <summary>The member, enum member or discriminator that the sign refers to.</summary>
    public string Name { get; private set; } = "";

    /// <summary>Whether Daybook 0.2.0 accepts this change, so that a release may already be running with it.</summary>
    public bool WasTolerated { get; set; }

    /// <summary>Whether it is a removed and an added member of unrelated types. Daybook 0.6.0 accepts that.</summary>
    public bool IsUnrelated { get; set; }

    /// <summary>The text without its remedy.</summary>
    public string Cause => text.IndexOf(". ", StringComparison.Ordinal) is >= 0 and var end ? text.Substring(0, end + 1) : text;

    /// <summary>Says which stored values it affects.</summary>
    public ShapeChange Showing(Shape stored, ShapeSign sign, string name = "", Shape? code = null)
    {
        (Stored, Sign, Name, Code) = (stored, sign, name, code);
        return this;
    }

    /// <summary>One inserted enum member moves all that follow it, so only the first few of those are listed.</summary>
    public static string Join(IEnumerable<ShapeChange> changes) => string.Join(" ", changes
        .GroupBy(change => change.Effect, change => change.Text)
        .SelectMany(same => same.Key != ShapeEffect.Meaning ? same.Distinct() : same.Distinct().Take(5)
            .Append("Keep the names and values of existing enum members, and add new ones at the end.")));

    public static ShapeChange Renamed(string path, string name, string old) => new(ShapeEffect.Member,
        $"{Where(path)} is read from \"{name}\", but stored values have \"{old}\" instead. If '{Capitalized(old)}' was renamed, keep " +
        $"its stored name with [JsonPropertyName(\"{old}\")].");

    public static ShapeChange Replaced(string path, string old) => new(ShapeEffect.Member,
        $"{Where(path)} is new and \"{old}\" is gone, so stored values would lose \"{old}\" and get a default instead. If one " +
        "replaces the other, keep both.")
    {
        IsUnrelated = true,
        WasTolerated = true,
    };

    /// <summary>An upcast cannot fill in a required member, because the serializer rejects the value first.</summary>
    public static ShapeChange Required(string path, ShapeMember member) => new(member.IsRequired ? ShapeEffect.Member : ShapeEffect.Missing,
        $"{Where(path)} is new, and stored values have no \"{member.Name}\". " +
        (member.IsRequired ? "It cannot be required." : "Make it nullable, or give it a default value."));

    public static ShapeChange Retyped(string path, Shape stored, Shape code) => new(ShapeEffect.Member,
        $"{Where(path)} is stored as {Describe(stored)}, but would be read as {Describe(code)}. Keep its type.");

    public static ShapeChange Redefined(string path, Shape code, ShapeConstant stored, ShapeConstant? now) => new(ShapeEffect.Meaning,
        $"{Where(path)} stores {code.Name}.{stored.Name} as {stored.Stored}, which " +
        $"would be read as {(now is null ? "an undefined value" : $"{code.Name}.{now.Name}")}.");

    public static ShapeChange Dropped(string path, string what, string name) => new(ShapeEffect.SomeUnreadable,
        $"{Where(path)} may be stored as \"{name}\", which no longer names {what}. Keep that name.");

    public static string Where(string path) => path.Length == 0 ? "The value" : $"'{path}'";

    private static string Capitalized(string name) => string.Concat(name.Select((c, i) => i == 0 ? char.ToUpperInvariant(c) : c));

    private static string Describe(Shape shape) => shape.Kind switch
    {
        ShapeKind.Named => shape.Name,
        ShapeKind.Nullable => $"{Describe(shape.Item!)} or null",
        ShapeKind.List => "a list",
        ShapeKind.Map => "a dictionary",
        ShapeKind.Enum => shape.Constants.Exists(constant => constant.Text is not null) ? "an enum by name" : "an enum by number",
        _ => shape.Variants.Count > 0 ? $"one of several types, chosen by \"{shape.Discriminator}\"" : "an object",
    };
}
