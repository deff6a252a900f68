using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Examines a collection class of the application. JSON stores its elements, and restores it by adding them to an empty one.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class OwnCollection(JsonTypeInfo info)
{
    /// <summary>The fields that it adds to the classes of .NET.</summary>
    public FieldInfo[] Fields { get; } = KnownTypes.IsFSharpCollection(info.Type) ? []
        : [.. StoredMembers.Fields(info.Type).TakeWhile(field => !KnownTypes.IsOfFramework(field.DeclaringType!))];

    private IEnumerable<MethodBase> Methods => StoredMembers.Hierarchy(info.Type).TakeWhile(type => !KnownTypes.IsOfFramework(type))
        .SelectMany(type => type.GetMethods(CodeDigest.Declared).Concat<MethodBase>(type.GetConstructors(CodeDigest.Declared)));

    /// <summary>The first field that holds something which adding the elements does not bring back; null if there is none.</summary>
    public FieldInfo? Lost()
    {
        var filled = UsedBy(Methods.Where(IsAdder));
        var configured = UsedBy(Methods.Where(Configures));
        return Array.Find(Fields, field => !StoredMembers.IsLeftOutOnPurpose(field) && !(Has(filled, field)
            ? HoldsElements(field.FieldType) || (!field.IsPublic && !Has(configured, field))
            : field.IsInitOnly && !Has(configured, field) && IsConstant(field.FieldType)));
    }

    /// <summary>Whether elements come back in another order, as those of a stack do. Only texts and numbers can be tried.</summary>
    public bool Reorders()
    {
        try
        {
            var once = Again(info.ElementType == typeof(string) ? """["1","2"]""" : "[1,2]");
            return Again(once) != once;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }

        string Again(string json) => JsonSerializer.Serialize(JsonSerializer.Deserialize(json, info), info);
    }

    private static bool Has(List<MemberInfo> used, MemberInfo member) => used.Exists(member.HasSameMetadataDefinitionAs);

    private static bool IsConstant(Type type) => type == typeof(object) || type == typeof(Lock) || KnownTypes.IsIdentity(type);

    private static bool IsAdder(MethodBase method) =>
        method.Name[(method.Name.LastIndexOf('.') + 1)..] is "Add" or "set_Item" or "InsertItem" or "Enqueue";

    /// <summary>Whether a constructor or setter takes something else than elements.</summary>
    private bool Configures(MethodBase method) => !method.IsPrivate && !IsAdder(method)
        && (method.IsConstructor || method.Name.StartsWith("set_", StringComparison.Ordinal))
        && method.GetParameters().Any(parameter => !HoldsElements(parameter.ParameterType));

    private bool HoldsElements(Type type) =>
        type != typeof(string) && info.Type.GetInterfaces().Any(face => face.Name == "IEnumerable`1" && face.IsAssignableFrom(type));

    /// <summary>The members that methods use, directly or through other methods of the collection.</summary>
    private List<MemberInfo> UsedBy(IEnumerable<MethodBase> methods)
    {
        List<MemberInfo> used = [.. methods];
        for (var i = 0; i < used.Count; i++)
        {
            if (used[i] is MethodBase method && Methods.Any(method.HasSameMetadataDefinitionAs))
                used.AddRange([.. ReleaseCode.MembersOf(method).Where(member => !Has(used, member))]);
        }
        return used;
    }
}
