using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// A number that changes when the shape of a state type changes, so that a snapshot of another shape is passed over and the events are
/// folded instead. It sees the stored members of every type that the state is made of and the JSON attributes on them, in collections and
/// generic arguments too. It sees neither the versions of assemblies nor method bodies; <see cref="FoldIdentity"/> covers the code.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070",
    Justification = "What the source generator writes keeps all members of the states of a trimmed program.")]
internal static class StateFingerprint
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <param name="state">The type.</param>
    /// <param name="withFields">Whether its private members are stored too.</param>
    public static long Of(Type state, bool withFields = false)
    {
        var text = new StringBuilder("2:");
        var seen = new VisitedMembers();
        Describe(state, text, seen);
        for (HashSet<Type> done = []; withFields && seen.Types.FirstOrDefault(done.Add) is { } type;)
        {
            foreach (var field in PrivateMembers.FieldsOf(type).OrderBy(field => field.Name, StringComparer.Ordinal))
                Describe(field.FieldType, text.Append(field.Name).Append(':'), seen);
        }
        if (seen.IsExceeded)
            text.AppendJoin(',', seen.Types.Where(type => !KnownTypes.IsOfFramework(type)).Select(type => type.Module.ModuleVersionId));
        return HashOf(text);
    }

    /// <summary>
    /// The fingerprint as 0.1.0-preview computed it. It does not see attributes, or the members of types in collections, so a snapshot
    /// with it may still be of another shape.
    /// </summary>
    public static long OfPreview(Type state)
    {
        var text = new StringBuilder();
        DescribeAsPreview(state, text, new());
        return HashOf(text);
    }

    private static void DescribeAsPreview(Type type, StringBuilder text, VisitedMembers seen)
    {
        text.Append(type.FullName).Append('{');
        if (seen.Add(type) && type.Namespace?.StartsWith("System", StringComparison.Ordinal) != true)
        {
            var properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance);
            foreach (var property in properties.OrderBy(p => p.Name, StringComparer.Ordinal))
                DescribeAsPreview(property.PropertyType, text.Append(property.Name).Append(':'), seen);
        }
        text.Append('}');
    }

    private static long HashOf(StringBuilder text)
    {
        var bytes = Encoding.UTF8.GetBytes(text.ToString());
        return ((long)Crc32C.Compute(bytes) << 32) | Crc32C.Append(0x9E3779B9, bytes);
    }

    private static void Describe(Type type, StringBuilder text, VisitedMembers seen)
    {
        if (type.IsArray)
        {
            Describe(type.GetElementType()!, text.Append('['), seen);
            text.Append(']');
            return;
        }
        text.Append(type.IsGenericType ? type.GetGenericTypeDefinition().FullName : type.FullName);
        foreach (var argument in type.GetGenericArguments())
            Describe(argument, text.Append('<'), seen);
        if (!seen.Add(type) || KnownTypes.IsOfFramework(type))
            return;
        text.Append(JsonMarks.Of(type)).Append('{');
        if (type.IsEnum)
            Constants(type, text);
        foreach (var (name, marks, member) in Members(type).OrderBy(m => m.Name, StringComparer.Ordinal))
            Describe(member, text.Append(name).Append(marks).Append(':'), seen);
        foreach (var derived in type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false))
            Describe(derived.DerivedType, text.Append('|').Append(derived.TypeDiscriminator).Append('='), seen);
        text.Append('}');
    }

    private static void Constants(Type type, StringBuilder text)
    {
        foreach (var name in Enum.GetNames(type))
        {
            text.Append(JsonMarks.Of(type.GetField(name)!)).Append(name).Append('=');
            text.Append(Convert.ToDecimal(Enum.Parse(type, name), CultureInfo.InvariantCulture)).Append(';');
        }
    }

    /// <summary>What is stored: a property that is only computed from others is not part of the shape.</summary>
    private static IEnumerable<(string Name, string Marks, Type Type)> Members(Type type)
    {
        var parameters = type.GetConstructors(Instance).SelectMany(c => c.GetParameters()).Select(p => p.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var property in type.GetProperties(Instance).Where(p => p.GetIndexParameters().Length == 0))
        {
            if ((property.GetMethod?.IsPublic == true || IsIncluded(property)) && (property.CanWrite || parameters.Contains(property.Name)))
                yield return (NameOf(property), JsonMarks.Of(property), property.PropertyType);
        }
        foreach (var field in type.GetFields(Instance).Where(IsIncluded))
            yield return (NameOf(field), JsonMarks.Of(field), field.FieldType);
    }

    private static bool IsIncluded(MemberInfo member) => member.IsDefined(typeof(JsonIncludeAttribute), inherit: false);

    private static string NameOf(MemberInfo member) => member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? member.Name;
}
