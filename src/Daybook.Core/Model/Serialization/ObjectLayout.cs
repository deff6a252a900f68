using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>What <see cref="ObjectSize"/> needs to know about a type.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ObjectLayout
{
    private static readonly ConditionalWeakTable<Type, ObjectLayout> s_known = []; // weak, so that plugins can be unloaded

    private readonly Type _type;

    private ObjectLayout(Type type)
    {
        _type = type;
        if (type.IsArray && type.GetElementType() is { } element)
        {
            (Bytes, IsLeaf) = (RuntimeHelpers.SizeOf(element.TypeHandle), !HasReferences(element));
            HasInlineElements = element.IsValueType;
            return;
        }
        FieldInfo[] fields = IsOfProgram(type) ? [] : [.. StoredMembers.Fields(type)];
        Bytes = fields.Sum(each => RuntimeHelpers.SizeOf(each.FieldType.TypeHandle));
        References = [.. fields.Where(each => HasReferences(each.FieldType)).Select(each => (each, each.FieldType.IsValueType))];
        IsLeaf = References.Length == 0;
    }

    /// <summary>The size of its fields, or of one element of an array.</summary>
    public int Bytes { get; }

    /// <summary>The fields that lead to other objects. Structs are inline.</summary>
    public (FieldInfo Field, bool IsInline)[] References { get; } = [];

    public bool HasInlineElements { get; }

    /// <summary>Whether it refers to no other object.</summary>
    public bool IsLeaf { get; }

    /// <inheritdoc cref="ObjectExtent"/>
    public Func<object, int, long> Extent => field ??= ObjectExtent.Compile(_type);

    public static ObjectLayout Of(Type type) => s_known.GetValue(type, static each => new ObjectLayout(each));

    private static bool HasReferences(Type type) =>
        !(type.IsPrimitive || type.IsEnum || type.IsPointer || type.IsFunctionPointer || (type.IsValueType && Of(type).IsLeaf));

    /// <summary>These lead to objects that all states share.</summary>
    private static bool IsOfProgram(Type type) => type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(StringComparer))
        || type.IsAssignableTo(typeof(ICustomAttributeProvider)) || type.IsAssignableTo(typeof(IFormatProvider))
        || type.IsAssignableTo(typeof(IServiceProvider)) || type == typeof(TimeZoneInfo);
}
