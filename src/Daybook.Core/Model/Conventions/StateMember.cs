using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>A property or field of a state that Daybook sets.</summary>
/// <param name="Declaration">The property or field, as the source declares it.</param>
/// <param name="Type">Its type.</param>
/// <param name="Get">Reads it.</param>
/// <param name="Set">Writes it.</param>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed record StateMember(MemberInfo Declaration, Type Type, Func<object, object?> Get, Action<object, object?> Set)
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    public bool IsPublic => Declaration is PropertyInfo { GetMethod.IsPublic: true } or FieldInfo { IsPublic: true };

    public static StateMember Of(PropertyInfo property) => new(property, property.PropertyType, property.GetValue, property.SetValue);

    /// <summary>The members that hold a value, those of the most derived class first.</summary>
    public static IEnumerable<StateMember> AllOf(Type? type)
    {
        if (type is null || KnownTypes.IsOfFramework(type))
            return [];
        var properties = type.GetProperties(Declared).Where(property => property.CanRead && property.GetIndexParameters() is []);
        var fields = type.GetFields(Declared).Where(field => !field.Name.StartsWith('<'));
        return
        [
            .. properties.Select(Settable).OfType<StateMember>(),
            .. fields.Select(field => new StateMember(field, field.FieldType, field.GetValue, field.SetValue)),
            .. AllOf(type.BaseType),
        ];
    }

    public bool IsNamed(string name) => Declaration.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static StateMember? Settable(PropertyInfo property) => property.CanWrite ? Of(property)
        : PrivateMembers.BackingOf(property) is { } field ? Of(property) with { Set = field.SetValue }
        : null;
}
