using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>Describes the public properties of a state at any depth, with the code of the computed ones. A snapshot does not depend on
/// those, but a document stores their values for queries.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed class PropertyCode
{
    private readonly StringBuilder _text = new();
    private readonly VisitedMembers _seen = new();
    private readonly List<MethodInfo> _getters = [];

    private bool WithEnums { get; init; }

    private bool WithSettable { get; init; }

    /// <param name="state">The type.</param>
    /// <param name="withEnums">Adds the members of enums, for a type that has no recorded shape.</param>
    /// <param name="withSettable">False gives the text of 0.6.0, which took no property with a setter for a computed one.</param>
    public static string Of(Type state, bool withEnums = false, bool withSettable = true)
    {
        var code = new PropertyCode { WithEnums = withEnums, WithSettable = withSettable };
        code.Describe(state);
        if (!TypeReflection.IsSupported)
            return code._text.ToString();
        return code._text.Append(CodeOf(code._getters)).ToString();
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static string CodeOf(List<MethodInfo> getters) => getters.Count == 0 ? ""
        : CodeDigest.Of([.. getters.Select(getter => getter.Module.Assembly)], digest =>
        {
            foreach (var getter in getters)
            {
                digest.Calls.AddVirtual(getter);
                digest.Add(getter.Name, getter);
            }
            digest.Follow();
            return digest.Finish();
        });

    private void Describe(Type type)
    {
        _text.Append(type.Name).Append('{');
        foreach (var part in type.GetElementType() is { } element ? [element] : type.GetGenericArguments())
            Describe(part);
        if (!type.HasElementType && !KnownTypes.IsOfFramework(type) && _seen.Add(type))
            DescribeMembers(type);
        if (WithEnums && type.IsEnum && !KnownTypes.IsOfFramework(type))
            _text.AppendJoin(',', Enum.GetNames(type).Order(StringComparer.Ordinal).Select(name => $"{name}={Enum.Parse(type, name):D}"));
        _text.Append('}');
    }

    private bool IsComputed(PropertyInfo property) =>
        !property.CanWrite || (WithSettable && TypeReflection.IsSupported && PlainGetter.FieldOf(property) is null);

    private void DescribeMembers(Type type)
    {
        var properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(each => each.GetIndexParameters() is []);
        foreach (var property in properties.OrderBy(each => each.Name, StringComparer.Ordinal))
        {
            _text.Append(property.Name).Append(JsonMarks.Of(property)).Append(':');
            Describe(property.PropertyType);
            if (property.GetMethod is { } getter && !KnownTypes.IsOfFramework(getter.DeclaringType!) && IsComputed(property))
                _getters.Add(getter);
        }
        foreach (var derived in type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false))
            Describe(derived.DerivedType);
    }
}
