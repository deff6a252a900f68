using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Serialization;

namespace Daybook.Core.Tests.Shapes.Generated;

/// <summary>Emits the real types of one release, as a compiler would, and the options with which a book stores them.</summary>
internal sealed class SpecCompiler
{
    private const MethodAttributes Accessor = MethodAttributes.Public | MethodAttributes.SpecialName | MethodAttributes.HideBySig;

    private readonly ModuleBuilder _module =
        AssemblyBuilder.DefineDynamicAssembly(new("Release"), AssemblyBuilderAccess.Run).DefineDynamicModule("Release");

    private readonly Dictionary<Spec, Type> _types = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Type, FamilySpec> _families = [];
    private int _names;

    public SpecCompiler() => Options = new JsonEventSerializer(new DefaultJsonTypeInfoResolver { Modifiers = { AddVariants } }).Options;

    public JsonSerializerOptions Options { get; }

    public Type TypeOf(Spec spec) => _types.GetValueOrDefault(spec) ?? (_types[spec] = spec switch
    {
        ScalarSpec scalar => scalar.Type,
        ListSpec list => list.Definition?.MakeGenericType(TypeOf(list.Item)) ?? TypeOf(list.Item).MakeArrayType(),
        MapSpec map => typeof(Dictionary<,>).MakeGenericType(TypeOf(map.Key), TypeOf(map.Item)),
        EnumSpec choice => Emit(choice),
        ObjectSpec type => Emit(type, $"T{++_names}", type.IsStruct ? typeof(ValueType) : typeof(object), false),
        _ => Emit((FamilySpec)spec),
    });

    private static CustomAttributeBuilder Mark<T>(params object[] arguments) =>
        new(typeof(T).GetConstructor([.. arguments.Select(each => each is Type ? typeof(Type) : each.GetType())])!, arguments);

    private static object? DefaultOf(MemberSpec member, Type type) => member.Default == 0 ? null
        : type == typeof(int) ? member.Default : type == typeof(string) ? $"text{member.Default}"
        : type.IsEnum && type.GetEnumUnderlyingType() == typeof(int) ? Enum.ToObject(type, member.Default) : null;

    private static IEnumerable<CustomAttributeBuilder> MarksOf(MemberSpec member)
    {
        Type[] converters = member.Type switch
        {
            EnumSpec => [typeof(JsonStringEnumConverter), typeof(NamesOnly)],
            ScalarSpec { Type.Name: "Decimal" } => [typeof(Cents), typeof(Mills)],
            ScalarSpec { Type.Name: "DateTimeOffset" } => [typeof(UnixSeconds), typeof(UnixMilliseconds)],
            _ => [],
        };
        if (converters.ElementAtOrDefault(member.Converter - 1) is { } converter)
            yield return Mark<JsonConverterAttribute>(converter);
        else if (member is { Numbers: { } numbers, Type: ScalarSpec { Type: { IsPrimitive: true, Name: not "Boolean" } } })
            yield return Mark<JsonNumberHandlingAttribute>(numbers);
        if (member.Style == MemberStyle.Required)
            yield return Mark<JsonRequiredAttribute>();
        else if (member.OmitsDefault)
            yield return new(typeof(JsonIgnoreAttribute).GetConstructor([])!, [],
                [typeof(JsonIgnoreAttribute).GetProperty("Condition")!], [JsonIgnoreCondition.WhenWritingDefault]);
        yield return Annotation(member);
    }

    private static CustomAttributeBuilder Annotation(MemberSpec member) =>
        Mark<NullableAttribute>((object)new[] { (byte)(member.IsNullable ? 2 : 1), (byte)1, (byte)1, (byte)1 });

    private static void EmitConstructor(TypeBuilder type, List<(MemberSpec Member, FieldBuilder Field)> members)
    {
        var given = members.FindAll(each => each.Member.Style is MemberStyle.Parameter or MemberStyle.OptionalParameter);
        var constructor = type.DefineConstructor(
            MethodAttributes.Public, CallingConventions.Standard, [.. given.Select(each => each.Field.FieldType)]);
        constructor.SetCustomAttribute(Mark<JsonConstructorAttribute>());
        var code = constructor.GetILGenerator();
        foreach (var (member, field) in members.Except(given).Where(each => DefaultOf(each.Member, each.Field.FieldType) is not null))
        {
            code.Emit(OpCodes.Ldarg_0);
            if (DefaultOf(member, field.FieldType) is string text)
                code.Emit(OpCodes.Ldstr, text);
            else
                code.Emit(OpCodes.Ldc_I4, member.Default);
            code.Emit(OpCodes.Stfld, field);
        }
        foreach (var (index, (member, field)) in given.Index())
        {
            var isOptional = member.Style == MemberStyle.OptionalParameter;
            var parameter = constructor.DefineParameter(index + 1, isOptional ? ParameterAttributes.Optional : default, member.Name);
            parameter.SetCustomAttribute(Annotation(member));
            if (isOptional)
                parameter.SetConstant(DefaultOf(member, field.FieldType));
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldarg_S, (byte)(index + 1));
            code.Emit(OpCodes.Stfld, field);
        }
        code.Emit(OpCodes.Ret);
    }

    private FieldBuilder EmitProperty(TypeBuilder owner, MemberSpec member)
    {
        var type = TypeOf(member.Type);
        type = member.IsNullable && type.IsValueType ? typeof(Nullable<>).MakeGenericType(type) : type;
        var field = owner.DefineField($"_{member.Id}", type, FieldAttributes.Private);
        var property = owner.DefineProperty(member.Name, default, CallingConventions.HasThis, type, null);
        var (get, set) = (owner.DefineMethod($"get_{member.Name}", Accessor, type, []),
            owner.DefineMethod($"set_{member.Name}", Accessor, null, [type]));
        var (getting, setting) = (get.GetILGenerator(), set.GetILGenerator());
        getting.Emit(OpCodes.Ldarg_0);
        getting.Emit(OpCodes.Ldfld, field);
        getting.Emit(OpCodes.Ret);
        setting.Emit(OpCodes.Ldarg_0);
        setting.Emit(OpCodes.Ldarg_1);
        setting.Emit(OpCodes.Stfld, field);
        setting.Emit(OpCodes.Ret);
        property.SetGetMethod(get);
        property.SetSetMethod(set);
        MarksOf(member).ToList().ForEach(property.SetCustomAttribute);
        return field;
    }

    private Type Emit(ObjectSpec spec, string name, Type parent, bool isAbstract)
    {
        var type = _module.DefineType(name,
            TypeAttributes.Public | (spec.IsStruct ? TypeAttributes.Sealed : isAbstract ? TypeAttributes.Abstract : default), parent);
        if (spec.IsClosed)
            type.SetCustomAttribute(Mark<JsonUnmappedMemberHandlingAttribute>(JsonUnmappedMemberHandling.Disallow));
        EmitConstructor(type, [.. spec.Members.Select(member => (member, EmitProperty(type, member)))]);
        return type.CreateType();
    }

    private Type Emit(EnumSpec spec)
    {
        var type = _module.DefineEnum($"T{++_names}", TypeAttributes.Public, spec.Underlying);
        foreach (var (_, name, number) in spec.Constants)
            type.DefineLiteral(name, Convert.ChangeType(number, spec.Underlying, provider: null));
        return type.CreateType();
    }

    private Type Emit(FamilySpec spec)
    {
        var parent = Emit(new ObjectSpec([]), $"T{++_names}", typeof(object), spec.IsAbstract);
        foreach (var (id, _, variant) in spec.Variants)
            _types[variant] = Emit(variant, $"V{id}", parent, false);
        _families[parent] = spec;
        return parent;
    }

    private void AddVariants(JsonTypeInfo contract)
    {
        foreach (var (_, discriminator, variant) in _families.GetValueOrDefault(contract.Type)?.Variants ?? [])
        {
            (contract.PolymorphismOptions ??= new()).DerivedTypes.Add(
                discriminator is int number ? new(TypeOf(variant), number) : new(TypeOf(variant), (string)discriminator));
        }
    }
}
