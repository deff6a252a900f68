using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Copies the fields of one object, or the elements of one array.</summary>
internal static class ShallowCopy
{
    public static object Of(object value) => MemberwiseClone(value);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern object MemberwiseClone(object value);
}
