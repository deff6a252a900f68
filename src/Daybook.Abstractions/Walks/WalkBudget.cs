using System.Reflection;

namespace Daybook;

/// <summary>
/// Bounds a walk over the application's code, types or objects. It counts steps instead of time, so a walk ends at the same place in every
/// process. Once the budget is exceeded it stays so, and the walk must fall back to an answer that is safe without the rest.
/// </summary>
/// <param name="steps">The number of steps that the walk may take.</param>
internal sealed class WalkBudget(int steps = WalkBudget.DefaultSteps)
{
    public const int DefaultSteps = 10_000;

    /// <summary>The most types in one name: <c>List&lt;int[]&gt;</c> has three.</summary>
    private const int MaxTypeParts = 200;

    /// <summary>The deepest nesting of type arguments and array elements.</summary>
    private const int MaxTypeDepth = 16;

    /// <summary>The steps that are left; negative once the budget is exceeded.</summary>
    public int Left { get; private set; } = steps;

    public bool IsExceeded => Left < 0;

    /// <summary>Whether a type is as large as only endless expansion makes it, as when <c>Box&lt;T&gt;</c> has a
    /// <c>Box&lt;List&lt;T&gt;&gt;</c>.</summary>
    public static bool IsOversized(Type type)
    {
        var parts = 0;
        return IsOversized(type, depth: 0, ref parts);
    }

    public bool TrySpend(int count = 1)
    {
        Left = count > Left ? -1 : Left - count;
        return !IsExceeded;
    }

    /// <summary>Spends a step on a type or member. An oversized one ends the walk.</summary>
    public bool TryEnter(MemberInfo member)
    {
        var hasOversizedOwner = (member as Type ?? member.DeclaringType) is { } type && IsOversized(type);
        if (hasOversizedOwner || (member is MethodInfo { IsGenericMethod: true } method && method.GetGenericArguments().Any(IsOversized)))
            End();
        return TrySpend();
    }

    public void End() => Left = -1;

    private static bool IsOversized(Type type, int depth, ref int parts)
    {
        if (++parts > MaxTypeParts || depth > MaxTypeDepth)
            return true;
        foreach (var part in type.HasElementType ? [type.GetElementType()!] : type.GenericTypeArguments)
        {
            if (IsOversized(part, depth + 1, ref parts))
                return true;
        }
        return false;
    }
}
