using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Names types and members for a <see cref="CodeDigest"/>, and has it describe each of the application's at its first use. Methods, static
/// fields and generated types are numbered in that order, so their names and places in the source do not count.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class MemberText(CodeDigest digest)
{
    private readonly Dictionary<MemberInfo, string> _numbers = [];

    /// <summary>A member as its type declares it, without type arguments.</summary>
    public static T DefinitionOf<T>(T member)
        where T : MemberInfo => (T)CodeOrigin.DefinitionOf(member.DeclaringType!).GetMemberWithSameMetadataDefinitionAs(member);

    /// <summary>An event type has its stored name, so that its class can be renamed.</summary>
    public string NameOf(Type type) => type switch
    {
        { IsArray: true } => $"{NameOf(type.GetElementType()!)}[{new string(',', type.GetArrayRank() - 1)}]",
        { HasElementType: true } => $"{NameOf(type.GetElementType()!)}&",
        { IsGenericParameter: true } =>
            string.Create(CultureInfo.InvariantCulture, $"{(type.IsGenericMethodParameter ? "!!" : "!")}{type.GenericParameterPosition}"),
        { IsFunctionPointer: true } => "delegate*",
        { IsConstructedGenericType: true } => $"{NameOf(type.GetGenericTypeDefinition())}<{NamesOf(type.GenericTypeArguments)}>",
        _ when !digest.Origin.IsOwn(type) => type.FullName!,
        _ when CodeOrigin.HasGeneratedName(type) => NumberOf(type),
        _ => type.GetCustomAttribute<EventTypeAttribute>(inherit: false)?.Name ?? type.FullName!,
    };

    /// <summary>Whether a method of the application is part of the digest.</summary>
    public bool Has(MethodBase method) => _numbers.ContainsKey(DefinitionOf(method));

    public string Of(MemberInfo member) => member switch
    {
        MethodBase method => Of(method),
        FieldInfo field => Of(field),
        _ => NameOf((Type)member),
    };

    public string Of(MethodBase method)
    {
        if (method.DeclaringType is not { } owner)
            return "dynamic";
        Type[] arguments = [.. owner.GenericTypeArguments, .. method.IsGenericMethod ? method.GetGenericArguments() : []];
        foreach (var argument in arguments)
            digest.Calls.Expose(argument, mayFormat: true);
        var formatsEnums = owner == typeof(Enum) || owner == typeof(string) || method.Name == "AppendFormatted";
        if (digest.Origin.IsOwn(owner) || digest.Origin.IsOpaque(owner) || formatsEnums)
            Array.ForEach(arguments, digest.Values.AddNames);
        if (!digest.Origin.IsOwn(owner))
        {
            var parameters = NamesOf(method.GetParameters().Select(parameter => parameter.ParameterType));
            var result = method is MethodInfo { ReturnType: var type } ? NameOf(type) : "";
            return $"{NameOf(owner)}.{method.Name}<{NamesOf(arguments)}>({parameters}){result}";
        }
        var definition = DefinitionOf(method);
        var number = NumberOf(definition, first => Describe(first, definition));
        return $"{(method is ConstructorInfo ? NameOf(owner) : "")}{number}<{NamesOf(arguments)}>";
    }

    private string Of(FieldInfo field)
    {
        if (!digest.Origin.IsOwn(field.DeclaringType))
            return $"{NameOf(field.DeclaringType!)}.{field.Name}";
        var definition = DefinitionOf(field);
        if (field.IsStatic)
        {
            var number = NumberOf(definition, first =>
            {
                digest.Captured.AddStatic(first, field);
                digest.Write($"{first} {digest.Statics.Describe(definition)}");
            });
            return $"{number}<{NamesOf(field.DeclaringType!.GenericTypeArguments)}>";
        }
        digest.Values.AddField(definition);
        return $"{NameOf(field.DeclaringType!)}.{field.Name}:{NameOf(field.FieldType)}";
    }

    private void Describe(string number, MethodBase method)
    {
        if (method is ConstructorInfo)
            digest.Calls.Expose(method.DeclaringType!, mayFormat: false);
        var code = CodeReader.Read(method).ToArray();
        var name = method.IsVirtual || code.Length == 0 ? method.Name : "";
        digest.Write($"{number} {name} {new MethodText(digest, method, code).Describe()}");
    }

    private string NamesOf(IEnumerable<Type> types) => string.Join(',', types.Select(NameOf));

    private string NumberOf(MemberInfo member, Action<string>? describe = null)
    {
        if (_numbers.TryGetValue(member, out var known))
            return known;
        var number = _numbers[member] = string.Create(CultureInfo.InvariantCulture, $"#{_numbers.Count}");
        if (member is MethodBase method)
            digest.Bounds.Count(method);
        if (describe is not null)
            digest.Later(() => describe(number));
        return number;
    }
}
