using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Core.Model;

/// <summary>
/// Adds up the lengths of an object's strings and collections without visiting their elements. That is cheap enough for every command, and
/// shows when <see cref="ObjectSize"/> is worth its cost. No user code runs.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class ObjectExtent
{
    /// <summary>How many references are followed from the root.</summary>
    public const int Depth = 3;

    /// <summary>An element counts as this many characters.</summary>
    private const long PerElement = 16;

    public static long Of(object? value, int depth) =>
        value is null || depth < 0 ? 0 : ObjectLayout.Of(value.GetType()).Extent(value, depth);

    /// <summary>Compiles <see cref="Of"/> for objects of exactly one type.</summary>
    public static Func<object, int, long> Compile(Type type)
    {
        if (!HasLength(type) && ObjectLayout.Of(type).IsLeaf)
            return static (_, _) => 0;
        var (value, depth) = (Expression.Parameter(typeof(object)), Expression.Parameter(typeof(int)));
        var typed = Expression.Convert(value, type);
        var body = HasLength(type) ? LengthOf(typed) : OfFields(typed, depth);
        return Expression.Lambda<Func<object, int, long>>(body, value, depth).Compile();
    }

    private static bool HasLength(Type type) => type == typeof(string) || type.IsArray
        || (type is { IsClass: true, IsPublic: true, Namespace: "System.Collections.Generic" or "System.Collections.Immutable" }
            && type.GetProperty("Count")?.PropertyType == typeof(int));

    private static BinaryExpression LengthOf(Expression value)
    {
        var isText = value.Type == typeof(string);
        var length = Expression.Property(value, isText || value.Type.IsArray ? "Length" : "Count");
        return Expression.Multiply(Expression.Convert(length, typeof(long)), Expression.Constant(isText ? 1L : PerElement));
    }

    private static Expression OfFields(Expression value, ParameterExpression depth)
    {
        Expression sum = Expression.Constant(0L);
        foreach (var reference in ObjectLayout.Of(value.Type).References)
            sum = Expression.Add(sum, OfMember(Expression.Field(value, reference.Field), depth));
        return sum;
    }

    private static Expression OfMember(Expression value, ParameterExpression depth)
    {
        if (Nullable.GetUnderlyingType(value.Type) is not null)
            return OfFields(Expression.Call(value, value.Type.GetMethod("GetValueOrDefault", Type.EmptyTypes)!), depth);
        if (value.Type.IsValueType)
            return OfFields(value, depth);
        return HasLength(value.Type)
            ? Expression.Condition(Expression.ReferenceEqual(value, Expression.Constant(null)), Expression.Constant(0L), LengthOf(value))
            : Expression.Call(typeof(ObjectExtent).GetMethod(nameof(Of))!, value, Expression.Decrement(depth));
    }
}
