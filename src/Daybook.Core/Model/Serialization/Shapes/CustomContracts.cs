using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Describes the types of a custom serializer, whose format is unknown. A shape then has all public members that hold a value, under their
/// names in the code, and its details have their order and attributes.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CustomContracts
{
    /// <summary>The options are not shared between models, because they would keep the types of a plugin in memory.</summary>
    public static JsonSerializerOptions NewOptions()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            IncludeFields = true,
            TypeInfoResolver = new BoundedContracts().WithAddedModifier(FollowCode),
        };
        options.MakeReadOnly();
        return options;
    }

    /// <summary>Sets the facts that only a custom serializer may depend on.</summary>
    public static void AddFacts(Shape shape)
    {
        foreach (var (position, member) in shape.Members.Index())
        {
            var marks = (member.Property!.AttributeProvider as MemberInfo)?.GetCustomAttributesData().Where(MayConcernSerializer) ?? [];
            member.Facts!.Position = position + 1;
            member.Facts.Marks = string.Concat(marks.Select(mark => mark.ToString()).Order(StringComparer.Ordinal));
        }
    }

    private static bool MayConcernSerializer(CustomAttributeData mark) =>
        mark.AttributeType.Namespace?.Contains("Serialization", StringComparison.Ordinal) == true
        || !CodeOrigin.IsPlatform(mark.AttributeType.Assembly.GetName());

    private static void FollowCode(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties)
        {
            property.Name = JsonNamingPolicy.CamelCase.ConvertName(property.ClrName());
            var holdsValue = property.AttributeProvider is FieldInfo
                || (property.AttributeProvider is PropertyInfo declared
                    && (declared.SetMethod is not null || PlainGetter.FieldOf(declared) is not null));
            if (holdsValue && property is { Get: not null, Set: null })
                property.Set = static (_, _) => { };
        }
    }
}
