using System.Globalization;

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
}

/// <summary>An incompatible difference between stored values and the code that reads them.</summary>
/// <param name="effect">What it does to the values.</param>
/// <param name="text">The member and what happens to it. <see cref="Join"/> makes a message of it.</param>
internal sealed class ShapeChange(ShapeEffect effect, string text)
{
    public ShapeEffect Effect => effect;

    public string Text => text;

    /// <summary>One inserted enum member moves all that follow it, so only the first few of those are listed.</summary>
    public static string Join(IEnumerable<ShapeChange> changes) => string.Join(" ", changes.GroupBy(change => change.Effect).SelectMany(
        same => same.Key != ShapeEffect.Meaning ? same.Select(change => change.Text) : same.Take(5).Select(change => change.Text)
            .Append("Keep the names and values of existing enum members, and add new ones at the end.")));

    public static ShapeChange Renamed(string path, string name, string old) => new(ShapeEffect.Member,
        $"{Where(path)} is read from \"{name}\", but stored values have \"{old}\" instead. If '{Capitalized(old)}' was renamed, keep " +
        $"its stored name with [JsonPropertyName(\"{old}\")].");

    public static ShapeChange Required(string path, string name) => new(ShapeEffect.Missing,
        $"{Where(path)} is new, and stored values have no \"{name}\". Make it nullable, or give it a default value.");

    public static ShapeChange Retyped(string path, Shape stored, Shape code) => new(ShapeEffect.Member,
        $"{Where(path)} is stored as {Describe(stored)}, but would be read as {Describe(code)}. Keep its type.");

    public static ShapeChange Redefined(string path, Shape code, ShapeConstant stored, ShapeConstant? now) => new(ShapeEffect.Meaning,
        $"{Where(path)} stores {code.Name}.{stored.Name} as {stored.Text ?? stored.Number.ToString(CultureInfo.InvariantCulture)}, which " +
        $"would be read as {(now is null ? "an undefined value" : $"{code.Name}.{now.Name}")}.");

    public static ShapeChange Dropped(string path, string what, string name) => new(ShapeEffect.SomeUnreadable,
        $"{Where(path)} may be stored as \"{name}\", which no longer names {what}. Keep that name.");

    private static string Where(string path) => path.Length == 0 ? "The value" : $"'{path}'";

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
