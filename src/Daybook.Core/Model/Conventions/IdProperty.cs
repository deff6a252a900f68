using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>The <c>Id</c> of a state. Marten sets it from the stream, so such classes rarely take it from an event.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed class IdProperty(StateMember member, Func<string, object?> parse)
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <returns>Null if the state has no such public member, or its type cannot be made from a key.</returns>
    public static IdProperty? Of(Type state) =>
        StateMember.AllOf(state).FirstOrDefault(each => each.IsPublic && each.IsNamed("Id")) is { } id
        && (ParserOf(id.Type) ?? WrapperOf(id.Type)) is { } parser
            ? new(id, parser)
            : null;

    /// <summary>Whether a state needs its key after an event. An <c>Apply</c> may return a new object without it.</summary>
    public bool IsDue(object state, bool isNew) => isNew || IsEmpty(state);

    /// <summary>Leaves the state as it is if the key is of another type.</summary>
    public void Set(object state, string key)
    {
        if (parse(key) is { } id)
            member.Set(state, id);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "The default value of a struct needs no constructor.")]
    private bool IsEmpty(object state) => member.Get(state) is var id
        && (id is null or "" || (id is ValueType && id.Equals(RuntimeHelpers.GetUninitializedObject(id.GetType()))));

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
}
