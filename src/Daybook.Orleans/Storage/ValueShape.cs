using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Orleans.Storage;

/// <summary>What makes up the values of a type.</summary>
internal enum ValueKind
{
    Fields,
    Items,
    UnorderedItems,
    Equality,
    Text,
    Trusted,
}

/// <summary>How the values of one type are taken apart.</summary>
internal sealed class ValueShape(Type type)
{
    private static readonly ConcurrentDictionary<Type, ValueShape> s_shapes = new();

    public ValueKind Kind { get; } = KindOf(type);

    /// <summary>Whether a change through one reference to such an object can show through another.</summary>
    public bool IsMutable { get; } = !type.IsValueType && type != typeof(Uri) && type.Namespace != "System.Collections.Immutable"
        && (type.IsArray || Array.Exists(TypeLayout.FieldsOf(type), field => !field.Info.IsInitOnly));

    /// <summary>What decides how a collection of .NET behaves besides its items: its comparers, or the collection that it wraps.</summary>
    public PropertyInfo[] Settings { get; } = Array.FindAll(
        type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        property => property.Name is "Comparer" or "KeyComparer" or "ValueComparer" or "Dictionary" or "Set"
            && TypeLayout.IsOfFramework(property.DeclaringType!));

    public static ValueShape Of(object value) => s_shapes.GetOrAdd(value.GetType(), static type => new ValueShape(type));

    /// <summary>The types of a value and of all that it holds, which may derive from those that its members declare.</summary>
    public static HashSet<Type> TypesIn(object root)
    {
        var (types, seen, next) = (new HashSet<Type>(), new HashSet<object>(ReferenceEqualityComparer.Instance), new Stack<object>([root]));
        while (next.TryPop(out var value))
        {
            var kind = Of(value).Kind;
            if (kind != ValueKind.Trusted)
                types.Add(value.GetType());
            if (kind is not (ValueKind.Fields or ValueKind.Items or ValueKind.UnorderedItems) || !seen.Add(value))
                continue;
            foreach (var part in PartsOf(value, kind).OfType<object>())
                next.Push(part);
        }
        return types;
    }

    private static IEnumerable<object?> PartsOf(object value, ValueKind kind)
    {
        var fields = TypeLayout.FieldsOf(value.GetType()).Where(field => kind == ValueKind.Fields || !field.IsOfFramework)
            .Select(field => field.Info.GetValue(value));

        // A default ImmutableArray cannot be enumerated.
        var isDefault = kind != ValueKind.Fields && value is ValueType
            && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));
        return value is IEnumerable items and not byte[] && !isDefault ? fields.Concat(items.Cast<object?>()) : fields;
    }

    private static ValueKind KindOf(Type type)
    {
        if (type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(DateTime) || type == typeof(DateTimeOffset))
            return ValueKind.Equality;
        if (type.IsAssignableTo(typeof(IAddressable)) || type == typeof(Lock) || IsKeptByOrleans(type))
            return ValueKind.Trusted;
        if (type.IsAssignableTo(typeof(IEnumerable)))
            return Array.Exists(type.GetInterfaces(), face => face.Name is "ISet`1" or "IDictionary`2" or "IProducerConsumerCollection`1")
                ? ValueKind.UnorderedItems : ValueKind.Items;
        return TypeLayout.IsOfFramework(type) && !type.IsGenericType
            && type.GetMethod(nameof(ToString), Type.EmptyTypes)!.DeclaringType != typeof(object) ? ValueKind.Text : ValueKind.Fields;
    }

    /// <summary>Orleans' own types have caches and converters, but its generic ones hold values of the application. The name of an assembly
    /// does not tell, as applications use names such as Orleans.ShoppingCart.</summary>
    private static bool IsKeptByOrleans(Type type) =>
        !type.IsGenericType && !type.IsArray && ProductOf(type) is { } product && product == ProductOf(typeof(GrainId));

    private static string? ProductOf(Type type) => type.Assembly.GetCustomAttribute<AssemblyProductAttribute>()?.Product;
}
