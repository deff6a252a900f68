using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Proves that a constructor gives a member the same value in every process. <c>= "EUR"</c> does; <c>= DateTime.Today</c> and a value from
/// the environment do not, and must never make an unchanged type look changed. What is not known to be constant counts as variable.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ConstantCode
{
    private const int MaxMembers = 500;

    private readonly Dictionary<MemberInfo, bool> _known = [];
    private readonly WalkBudget _budget = new(MaxMembers);

    /// <param name="constructor">The constructor that JSON calls; null for the default value of a struct.</param>
    /// <param name="member">A property or field.</param>
    public bool Initializes(ConstructorInfo? constructor, MemberInfo member)
    {
        var field = member as FieldInfo ?? PlainGetter.FieldOf((PropertyInfo)member);
        return (member is not PropertyInfo property || property.GetAccessors(nonPublic: true).All(IsConstantCode))
            && (constructor is null || Assigns(constructor, field));
    }

    /// <summary>Each initializer ends with the store to its field, so a variable one spoils only that field. Null asks for all.</summary>
    private bool Assigns(ConstructorInfo constructor, FieldInfo? field)
    {
        var (isConstant, isInBody, hasVariable) = (true, false, false);
        foreach (var each in CodeReader.Read(constructor))
        {
            var used = each.Kind is OperandType.InlineMethod or OperandType.InlineField ? CodeReader.Resolve(constructor, each) : null;
            if (!isInBody && each.Code == ILOpCode.Call && used is ConstructorInfo chained
                && chained.DeclaringType!.IsAssignableFrom(constructor.DeclaringType))
            {
                (isInBody, isConstant) = (true, isConstant && Assigns(chained, field));
            }
            else if (!isInBody && each.Code is ILOpCode.Stfld or ILOpCode.Stsfld && used!.DeclaringType == constructor.DeclaringType)
            {
                if (!isConstant && (field is null || used.HasSameMetadataDefinitionAs(field)))
                    return false;
                (hasVariable, isConstant) = (hasVariable || !isConstant, true);
            }
            else
            {
                isConstant &= (used is null || IsConstant(used)) && !(hasVariable && ((isInBody && used is not null) || Loads(each.Code)));
            }
        }
        return isConstant;
    }

    private static bool Loads(ILOpCode code) => code is ILOpCode.Ldfld or ILOpCode.Ldloc or ILOpCode.Ldloc_s
        or ILOpCode.Ldloc_0 or ILOpCode.Ldloc_1 or ILOpCode.Ldloc_2 or ILOpCode.Ldloc_3;

    private bool IsConstant(MemberInfo member)
    {
        if (_known.TryGetValue(member, out var isConstant))
            return isConstant;
        if (member.DeclaringType is not { } type || !_budget.TryEnter(member))
            return false;
        _known[member] = true; // for recursion
        return _known[member] = member switch
        {
            FieldInfo { IsStatic: false } => true,
            _ when KnownTypes.IsOfFramework(type) => IsPure(member, type),
            FieldInfo field => field.IsInitOnly && (type.TypeInitializer is not { } initializer || Assigns(initializer, field)),
            MethodBase method => (!method.IsVirtual || method.IsFinal || type.IsSealed) && IsConstantCode(method),
            _ => false,
        };
    }

    private bool IsConstantCode(MethodBase method) => method.GetMethodBody() is not null && CodeReader.MembersOf(method).All(IsConstant);

    private static bool IsPure(MemberInfo member, Type type)
    {
        if (type.Namespace!.StartsWith("System.Collections", StringComparison.Ordinal) || type.IsAssignableTo(typeof(Exception))
            || type.Name is "Array" or "Nullable`1" or "Span`1" or "ReadOnlySpan`1" or "CollectionsMarshal" or "ImmutableCollectionsMarshal"
            || member.Name is "InitializeArray" or "CreateSpan" || (type == typeof(object) && member is ConstructorInfo))
            return true;
        if (!KnownTypes.CanBeKey(type))
            return false;
        if (member is not MethodBase method)
            return true;
        var usesZone = type == typeof(DateTimeOffset) && method.GetParameters() is [var only] && only.ParameterType == typeof(DateTime);
        return !usesZone && (method.IsConstructor || method.Name.StartsWith("op_", StringComparison.Ordinal)
            || (method.Name.StartsWith("From", StringComparison.Ordinal) && method.Name != "FromFileTime")
            || method.Name is "IsNullOrEmpty" or "IsNullOrWhiteSpace" or "get_Length" or "Trim" or "ToUpperInvariant");
    }
}
