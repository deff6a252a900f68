using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Reflection.Metadata;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Adds what a deserializer may have done to a field that the code reads: constructors and setters with logic, initial and default values,
/// stored names and converters. A plain member adds nothing, so an event can gain one without changing a <see cref="CodeDigest"/>.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class DeserializedValues(CodeDigest digest)
{
    private readonly HashSet<MemberInfo> _seen = [];

    /// <param name="field">An instance field of the application, as its type declares it.</param>
    public void AddField(FieldInfo field)
    {
        if (!_seen.Add(field))
            return;
        digest.Calls.Expose(field.FieldType, mayFormat: true);
        if (CodeOrigin.HasGeneratedName(field.DeclaringType!))
            return;
        AddType(field.DeclaringType!);
        digest.Later(() => DescribeField(field));
    }

    public void AddType(Type type)
    {
        digest.Calls.Expose(type, mayFormat: false);
        foreach (var each in digest.Origin.OwnHierarchy(type).Where(_seen.Add))
            digest.Later(() => DescribeType(each));
    }

    /// <summary>Adds the names and numbers of an enum that is parsed or printed. Compiled code has only the numbers.</summary>
    public void AddNames(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (!type.IsEnum || !digest.Origin.IsOwn(type))
            return;
        var members = type.GetFields(BindingFlags.Public | BindingFlags.Static).Where(_seen.Add);
        foreach (var member in members.OrderBy(member => member.Name, StringComparer.Ordinal))
            digest.Write(FormattableString.Invariant($"enum {member.Name} {member.GetRawConstantValue()} {JsonMarks.Of(member)}"));
    }

    /// <summary>The name of a field, or of the property or parameter that the compiler has made it for.</summary>
    private static string NameOf(MemberInfo field) => field.Name.Split('>')[0].TrimStart('<', '_');

    private static bool IsNamed(string? name, MemberInfo field) => string.Equals(name, NameOf(field), StringComparison.OrdinalIgnoreCase);

    /// <summary>A constructor without the call to that of <see cref="object"/>, and without copying parameters to their fields.</summary>
    public static Instruction[] LogicOf(ConstructorInfo constructor)
    {
        var (code, logic) = (CodeReader.Read(constructor).ToArray(), new List<Instruction>());
        for (var at = 0; at < code.Length - 1; at++)
        {
            if (code.AsSpan(at) is [{ Code: ILOpCode.Ldarg_0 }, { Code: ILOpCode.Call } call, ..]
                && CodeReader.Resolve(constructor, call) is ConstructorInfo { DeclaringType: var parent } && parent == typeof(object))
                at += 1;
            else if (code.AsSpan(at) is [{ Code: ILOpCode.Ldarg_0 }, var load, { Code: ILOpCode.Stfld or ILOpCode.Call } store, ..]
                && ArgumentOf(load) is > 0 and var argument
                && IsNamed(constructor.GetParameters()[argument - 1].Name, StoredBy(CodeReader.Resolve(constructor, store))))
                at += 2;
            else
                logic.Add(code[at]);
        }
        return [.. logic];
    }

    private static int ArgumentOf(Instruction load) => load.Code == ILOpCode.Ldarg_s ? load.Operand
        : load.Code is >= ILOpCode.Ldarg_1 and <= ILOpCode.Ldarg_3 ? load.Code - ILOpCode.Ldarg_0 : 0;

    /// <summary>The field of an automatic setter; any other member as it is.</summary>
    private static MemberInfo StoredBy(MemberInfo member) => member is MethodInfo { IsSpecialName: true } setter
        && CodeOrigin.IsGenerated(setter) ? CodeReader.MembersOf(setter).FirstOrDefault() ?? member : member;

    private void DescribeType(Type type)
    {
        var name = digest.Members.NameOf(type);
        AddMarks(name, type);
        if (type.IsDefined(typeof(JsonConverterAttribute)))
            AddNames(type);
        foreach (var constructor in type.GetConstructors(CodeDigest.Declared & ~BindingFlags.Static)
            .Where(constructor => !CodeOrigin.IsGenerated(constructor)).OrderBy(each => each.ToString(), StringComparer.Ordinal))
        {
            if (LogicOf(constructor) is [_, ..] logic)
                digest.Write($"new {name} {new MethodText(digest, constructor, logic).Describe()}");
        }
        foreach (var property in type.GetProperties(CodeDigest.Declared).OrderBy(property => property.Name, StringComparer.Ordinal))
        {
            if (property.SetMethod is { IsStatic: false, IsAbstract: false } setter && !CodeOrigin.IsGenerated(setter))
                digest.Add($"set {name}.{property.Name}", setter);
        }
        foreach (var derived in type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false))
            AddType(derived.DerivedType);
    }

    private void DescribeField(FieldInfo field)
    {
        var (owner, name) = (field.DeclaringType!, $"{digest.Members.NameOf(field.DeclaringType!)}.{NameOf(field)}");
        AddType(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType);
        var member = (MemberInfo?)Array.Find(owner.GetProperties(CodeDigest.Declared), each => IsNamed(each.Name, field)) ?? field;
        AddMarks(name, member);
        if (member.IsDefined(typeof(JsonConverterAttribute)))
            AddNames(field.FieldType);
        var defaults = from constructor in owner.GetConstructors(CodeDigest.Declared)
                       from parameter in constructor.GetParameters()
                       where IsNamed(parameter.Name, field) && parameter.HasDefaultValue
                       select Convert.ToString(parameter.DefaultValue, CultureInfo.InvariantCulture);
        foreach (var value in defaults.Order(StringComparer.Ordinal))
            digest.Write($"default {name} {value}");
    }

    private void AddMarks(string name, MemberInfo member)
    {
        if (JsonMarks.Of(member) + member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name is { Length: > 0 } marks)
            digest.Write($"json {name} {marks}");
        foreach (var mark in member.GetCustomAttributesData().Where(mark => mark.AttributeType.IsAssignableTo(typeof(JsonAttribute))))
        {
            AddType(mark.AttributeType);
            foreach (var converter in mark.ConstructorArguments.Select(argument => argument.Value).OfType<Type>())
                AddType(converter);
        }
    }
}
