namespace Daybook.Core.Model;

/// <summary>Decides whether a removed and an added member could be one member under two names.</summary>
internal static class Renames
{
    /// <summary>A release can change the type of a member while it renames it, or move it into or out of a nested object.</summary>
    public static bool IsPossible(ShapeMember removed, ShapeMember added) =>
        removed.CodeName.Equals(added.CodeName, StringComparison.OrdinalIgnoreCase) || AreRelated(removed.Shape, added.Shape)
        || added.Shape.Underlying.Member(removed.Name) is not null || removed.Shape.Underlying.Member(added.Name) is not null;

    /// <summary>Whether two types are nearly the same.</summary>
    public static bool AreAlike(Shape stored, Shape code)
    {
        var (from, to) = (stored.Underlying, code.Underlying);
        return from.Kind == to.Kind && from.Kind switch
        {
            ShapeKind.Named => from.Name == to.Name || (Scalars.IsInteger(from.Name) && Scalars.IsInteger(to.Name))
                || (Scalars.IsFraction(from.Name) && Scalars.IsFraction(to.Name)),
            ShapeKind.Enum => from.Constants.Exists(old => to.Constants.Exists(now => now.Name == old.Name)),
            ShapeKind.Object => from.Members.Exists(old => to.Member(old.Name) is not null)
                || (from.Variants.Count > 0 && to.Variants.Count > 0),
            _ => AreAlike(from.Item!, to.Item!),
        };
    }

    /// <summary>Whether one type could replace the other. This includes every compatible change, in both directions.</summary>
    private static bool AreRelated(Shape stored, Shape code)
    {
        var (from, to) = (stored.Underlying, code.Underlying);
        if (from.IsOpaque || to.IsOpaque || (IsNumeric(from) && IsNumeric(to)))
            return true;
        if (from.Kind != to.Kind)
            return (from.Kind == ShapeKind.Enum && to.Name == "string") || (from.Name == "string" && to.Kind == ShapeKind.Enum);
        return from.Kind switch
        {
            ShapeKind.Named => Scalars.Reads(from.Name, to.Name) || Scalars.Reads(to.Name, from.Name)
                || (Scalars.IsTime(from.Name) && Scalars.IsTime(to.Name)),
            ShapeKind.Object => true,
            _ => AreRelated(from.Item!, to.Item!),
        };
    }

    private static bool IsNumeric(Shape shape) => shape.Kind == ShapeKind.Enum || Scalars.IsNumber(shape.Name);
}
