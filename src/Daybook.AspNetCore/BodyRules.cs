using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.AspNetCore;

/// <summary>Which members a body may omit: those that are nullable, and those for which the type declares a default value.</summary>
internal static class BodyRules
{
    /// <summary>A contract modifier for what System.Text.Json gets wrong: it requires nullable constructor parameters, and ignores the
    /// default values of a struct's parameters.</summary>
    public static void AllowOmissions(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property is { AssociatedParameter: not null, IsSetNullable: true } && !IsMarkedRequired(property))
                property.IsRequired = false;
        }
        var defaults = type.Properties.Select(property => (property.Set, Value: OptionalParameterOf(type, property)?.DefaultValue))
            .Where(member => member is { Set: not null, Value: not null }).ToArray();
        if (defaults.Length == 0 || type.CreateObject is not { } create)
            return;
        type.CreateObject = () =>
        {
            var created = create();
            foreach (var (set, value) in defaults)
                set!(created, value);
            return created;
        };
    }

    /// <summary>Whether a property that is set after construction must be in the body, unless it has an initializer.</summary>
    public static bool NeedsValue(JsonTypeInfo type, JsonPropertyInfo property) =>
        property is { Get: not null, Set: not null, IsExtensionData: false, AssociatedParameter: null or { IsMemberInitializer: true } }
        && (!property.IsSetNullable || IsMarkedRequired(property))
        && !MarksOf(property).Any(mark => mark is DefaultValueAttribute or JsonIgnoreAttribute { Condition: not JsonIgnoreCondition.Never })
        && OptionalParameterOf(type, property) is null;

    /// <summary>Whether a property has the value that it has without an initializer.</summary>
    public static bool IsUnset(JsonPropertyInfo property, object owner) => property.Get!(owner) is not { } value
        || (property.PropertyType.IsValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(property.PropertyType)));

    private static bool IsMarkedRequired(JsonPropertyInfo property) =>
        MarksOf(property).Any(mark => mark is RequiredMemberAttribute or JsonRequiredAttribute or RequiredAttribute);

    private static IEnumerable<object> MarksOf(JsonPropertyInfo property) =>
        new[] { property.AttributeProvider, property.AssociatedParameter?.AttributeProvider }
            .SelectMany(provider => provider?.GetCustomAttributes(inherit: true) ?? []);

    /// <summary>The optional parameter that stands for a property of a positional struct, whose constructor is not called.</summary>
    private static ParameterInfo? OptionalParameterOf(JsonTypeInfo type, JsonPropertyInfo property) =>
        type.Type.IsValueType && property is { AssociatedParameter: null, AttributeProvider: MemberInfo member }
            ? type.Type.GetConstructors().SelectMany(constructor => constructor.GetParameters()).FirstOrDefault(parameter =>
                parameter.Name == member.Name && parameter.HasDefaultValue
                && (parameter.DefaultValue is null || property.PropertyType.IsInstanceOfType(parameter.DefaultValue)))
            : null;
}
