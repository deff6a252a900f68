using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>The <c>Id</c> of a plain class. Marten sets it from the stream, so such classes rarely take it from an event.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed class IdProperty(PropertyInfo property, Func<string, object?> parse)
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <returns>Null if the state has no such property with a setter, or its type cannot be made from a key.</returns>
    public static IdProperty? Of(Type? state) => state is null ? null
        : state.GetProperty("Id", Declared) is not { } id ? Of(state.BaseType)
        : id is { CanRead: true, CanWrite: true } && (ParserOf(id.PropertyType) ?? WrapperOf(id.PropertyType)) is { } parser
            ? new(id, parser)
            : null;

    /// <summary>A new state with its key, unless it has an id or the key is of another type. It is a copy, because <c>Create</c> may
    /// return a shared object.</summary>
    public object Fill(object state, string key)
    {
        if (!IsEmpty(property.GetValue(state)) || parse(key) is not { } id)
            return state;
        var copy = MemberwiseClone(state);
        property.SetValue(copy, id);
        return copy;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "The default value of a struct needs no constructor.")]
    private static bool IsEmpty(object? id) =>
        id is null or "" || (id is ValueType && id.Equals(RuntimeHelpers.GetUninitializedObject(id.GetType())));

    private static Func<string, object?>? ParserOf(Type declared) => (Nullable.GetUnderlyingType(declared) ?? declared) switch
    {
        var type when type == typeof(string) => static key => key,
        var type when type == typeof(Guid) => static key => Guid.TryParse(key, out var id) ? id : null,
        var type when type == typeof(int) => static key => int.TryParse(key, CultureInfo.InvariantCulture, out var id) ? id : null,
        var type when type == typeof(long) => static key => long.TryParse(key, CultureInfo.InvariantCulture, out var id) ? id : null,
        _ => null,
    };

    /// <summary>A strongly typed id, such as <c>record struct CartId(Guid Value)</c>.</summary>
    private static Func<string, object?>? WrapperOf(Type type) => Nullable.GetUnderlyingType(type) is { } inner ? WrapperOf(inner)
        : type.GetProperties(Declared) is [var only] && ParserOf(only.PropertyType) is { } parser
            && type.GetConstructor([only.PropertyType]) is { } wrap
            ? key => parser(key) is { } value ? wrap.Invoke(BindingFlags.DoNotWrapExceptions, null, [value], null) : null
            : null;

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern object MemberwiseClone(object state);
}
