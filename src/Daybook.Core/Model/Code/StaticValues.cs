using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Describes the initial value of a static field by the code that computes it, and decides whether that is enough.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StaticValues(CodeDigest digest)
{
    // A type can have thousands of static fields, so its code is read once for all of them.
    private readonly Dictionary<ConstructorInfo, ILookup<(Module, int), List<Instruction>>> _initializers = [];
    private readonly Dictionary<MethodBase, FieldInfo[]> _usedFields = [];
    private readonly Dictionary<(MemberInfo Source, bool TrustsOpaque), bool> _isRepeatable = [];

    public string Describe(FieldInfo field)
    {
        if (field.Attributes.HasFlag(FieldAttributes.HasFieldRVA)) // the elements of an array or span literal
        {
            var data = new byte[RuntimeHelpers.SizeOf(field.FieldType.TypeHandle)];
            RuntimeHelpers.InitializeArray(data, field.FieldHandle);
            return Convert.ToHexString(data);
        }
        if (field.DeclaringType!.TypeInitializer is not { } initializer)
            return "";

        // A static constructor can set the field anywhere. Without one, the method is a row of field initializers.
        return field.DeclaringType.Attributes.HasFlag(TypeAttributes.BeforeFieldInit)
            ? new MethodText(digest, initializer, [.. InitializersWith(field, initializer)]).Describe()
            : digest.Members.Of(initializer);
    }

    /// <summary>Whether the code in a digest determines the value of a field. If not, the value itself must be compared.</summary>
    public bool IsSettled(FieldInfo field)
    {
        var owner = field.DeclaringType!;
        if (CodeOrigin.HasGeneratedName(owner) || digest.Counters.Contains(MemberText.DefinitionOf(field))
            || (field.IsInitOnly && owner.ContainsGenericParameters) || IsInternalToLibrary(field))
            return true;
        try
        {
            return ((field.IsInitOnly && IsImmutable(field.FieldType, new())) || (field.IsPrivate && !Escapes(field, owner)))
                && IsRepeatable(MemberText.DefinitionOf(field), trustsOpaque: false);
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            return false;
        }
    }

    /// <summary>Whether a field holds an object that an <see cref="OpaqueLibrary"/> has made from constants, and that offers no way to
    /// change it. Its inner objects then follow from the module id, or are caches.</summary>
    public bool IsLibraryConstant(FieldInfo field) => field is { IsInitOnly: true, FieldType.IsValueType: false }
        && digest.Origin.IsOpaque(field.FieldType) && !OpaqueLibrary.IsConfigurable(field.FieldType)
        && IsRepeatable(MemberText.DefinitionOf(field), trustsOpaque: true);

    /// <summary>Libraries keep caches and pools in private fields. What an application configures is public.</summary>
    private static bool IsInternalToLibrary(FieldInfo field) => field.IsPrivate && !CodeOrigin.IsGenerated(field)
        && !CodeBounds.ReferencesDaybook(field.Module.Assembly);

    private static bool IsImmutable(Type type, VisitedMembers seen) => KnownTypes.IsIdentity(type)
        || seen.Prove(type, () => type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen"
            ? type.GenericTypeArguments.All(argument => IsImmutable(argument, seen))
            : (type.IsValueType || type.IsSealed) && !type.IsArray && !type.IsPointer
                && StoredMembers.Fields(type).All(field => (type.IsValueType || field.IsInitOnly) && IsImmutable(field.FieldType, seen)));

    /// <summary>Whether a private field is used by code outside the digest, or by a method that may hand it out.</summary>
    private bool Escapes(FieldInfo field, Type type) =>
        type.GetNestedTypes(CodeDigest.Declared).Any(nested => Escapes(field, nested))
        || type.GetMethods(CodeDigest.Declared).Concat<MethodBase>(type.GetConstructors(CodeDigest.Declared & ~BindingFlags.Static))
            .Where(method => !digest.Members.Has(method)
                || (!IsImmutable(field.FieldType, new()) && (method as MethodInfo)?.ReturnType.IsAssignableFrom(field.FieldType) == true))
            .Any(method => FieldsUsedBy(method).Any(field.HasSameMetadataDefinitionAs));

    private FieldInfo[] FieldsUsedBy(MethodBase method) =>
        _usedFields.GetValueOrDefault(method) ?? (_usedFields[method] = [.. CodeReader.MembersOf(method).OfType<FieldInfo>()]);

    private bool IsRepeatable(FieldInfo field, bool trustsOpaque)
    {
        if (field.DeclaringType!.TypeInitializer is not { } initializer)
            return true;
        var hasOwnInitializer = field.DeclaringType.Attributes.HasFlag(TypeAttributes.BeforeFieldInit);
        MemberInfo source = hasOwnInitializer ? field : initializer;
        if (_isRepeatable.TryGetValue((source, trustsOpaque), out var known))
            return known;
        var code = hasOwnInitializer ? InitializersWith(field, initializer) : CodeReader.Read(initializer);
        return _isRepeatable[(source, trustsOpaque)] = code
            .Where(each => each.Kind is OperandType.InlineMethod or OperandType.InlineField && each.Code != ILOpCode.Stsfld)
            .Select(each => CodeReader.Resolve(initializer, each)).All(new Repeatability(digest.Origin, trustsOpaque).Holds);
    }

    /// <summary>The field initializers that set or use a field.</summary>
    private IEnumerable<Instruction> InitializersWith(FieldInfo field, ConstructorInfo initializer)
    {
        if (!_initializers.TryGetValue(initializer, out var byField))
        {
            byField = StatementsOf(initializer).ToLookup(each => each.Field, each => each.Code);
            _initializers.Add(initializer, byField);
        }
        return byField[(field.Module, field.MetadataToken)].SelectMany(code => code);
    }

    private static IEnumerable<((Module, int) Field, List<Instruction> Code)> StatementsOf(ConstructorInfo initializer)
    {
        List<Instruction> statement = [];
        HashSet<(Module, int)> fields = [];
        foreach (var instruction in CodeReader.Read(initializer))
        {
            statement.Add(instruction);
            var used = instruction.Kind == OperandType.InlineField ? CodeReader.Resolve(initializer, instruction) : null;
            if (used is not null)
                fields.Add((used.Module, used.MetadataToken));
            var setsOwnField = instruction.Code == ILOpCode.Stsfld
                && used!.DeclaringType!.HasSameMetadataDefinitionAs(initializer.DeclaringType!);
            if (instruction.Code != ILOpCode.Ret && !setsOwnField)
                continue;
            foreach (var field in fields)
                yield return (field, statement);
            statement = [];
            fields.Clear();
        }
    }
}
