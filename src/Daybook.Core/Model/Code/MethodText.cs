using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Runtime.InteropServices;

namespace Daybook.Core.Model;

/// <summary>Writes instructions for a <see cref="CodeDigest"/>. Branches name an instruction, and locals are numbered by first use, so a
/// part of a method reads the same wherever it stands.</summary>
/// <param name="digest">Follows the members that they use.</param>
/// <param name="method">The method.</param>
/// <param name="code">Its instructions, or some of them.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class MethodText(CodeDigest digest, MethodBase method, Instruction[] code)
{
    private readonly int[] _offsets = Array.ConvertAll(code, instruction => instruction.Offset);
    private readonly Dictionary<int, int> _locals = [];

    public string Describe() =>
        string.Join(';', code.Select(Describe).Concat(method.GetMethodBody()?.ExceptionHandlingClauses.Select(Describe) ?? []));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private string Describe(Instruction each) => each.Code switch
    {
        >= ILOpCode.Ldloc_0 and <= ILOpCode.Ldloc_3 => $"load {Local(each.Code - ILOpCode.Ldloc_0)}",
        >= ILOpCode.Stloc_0 and <= ILOpCode.Stloc_3 => $"store {Local(each.Code - ILOpCode.Stloc_0)}",
        ILOpCode.Ldloc_s or ILOpCode.Ldloc => $"load {Local(each.Operand)}",
        ILOpCode.Stloc_s or ILOpCode.Stloc => $"store {Local(each.Operand)}",
        ILOpCode.Ldloca_s or ILOpCode.Ldloca => $"address {Local(each.Operand)}",
        _ => $"{Text((int)(each.Code.IsBranch() ? each.Code.GetLongBranch() : each.Code))} {OperandOf(each)}",
    };

    private string OperandOf(Instruction each) => each.Kind switch
    {
        OperandType.ShortInlineBrTarget or OperandType.InlineBrTarget or OperandType.InlineSwitch =>
            string.Join(',', each.Targets.Select(Place)),
        OperandType.InlineString => Convert.ToHexString(MemoryMarshal.AsBytes(method.Module.ResolveString(each.Operand).AsSpan())),
        OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineType or OperandType.InlineTok => MemberOf(each),
        OperandType.InlineSig => "",
        _ => Convert.ToHexString(each.Bytes.Span),
    };

    private string MemberOf(Instruction each)
    {
        try
        {
            var member = CodeReader.Resolve(method, each);
            Note(each.Code, member);
            digest.TypeArguments.UnionWith(TypeArgumentsOf(member).Where(digest.Origin.IsOwn));
            if (member is FieldInfo field && digest.Origin.IsOwn(field.DeclaringType) && Counts(each, field))
                digest.Counters.Add(MemberText.DefinitionOf(field));
            return digest.Members.Of(member);
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            return "unreadable";
        }
    }

    private static Type[] TypeArgumentsOf(MemberInfo member) => member switch
    {
        MethodInfo called => [.. called.GetGenericArguments(), .. called.DeclaringType?.GenericTypeArguments ?? []],
        ConstructorInfo constructor => constructor.DeclaringType!.GenericTypeArguments,
        _ => [],
    };

    private void Note(ILOpCode use, MemberInfo member)
    {
        switch (member)
        {
            case Type type when use is ILOpCode.Isinst or ILOpCode.Castclass or ILOpCode.Unbox_any && digest.Origin.IsOwn(type):
                digest.Tested.Add(type);
                break;
            case Type type when use is ILOpCode.Box or ILOpCode.Constrained:
                digest.Calls.Expose(type, mayFormat: true);
                digest.Values.AddNames(type);
                break;
            case Type type when use is ILOpCode.Ldtoken:
                digest.Values.AddNames(type);
                break;
            case MethodInfo { Name: nameof(ToString) } when member.DeclaringType == typeof(object):
                foreach (var type in method.GetParameters().Select(parameter => parameter.ParameterType).Append(method.DeclaringType!))
                    digest.Calls.Expose(type, mayFormat: true);
                break;
            case MethodInfo called when use is ILOpCode.Callvirt or ILOpCode.Ldvirtftn || called.IsStatic:
                digest.Calls.AddVirtual(called);
                break;
            case FieldInfo { IsStatic: false } field when digest.Origin.IsOwn(field.DeclaringType) && !Initializes(field):
                if (method is not ConstructorInfo)
                    digest.UsedByMethods.Add(MemberText.DefinitionOf(field));
                var isCounted = use == ILOpCode.Ldflda && (field.FieldType == typeof(int) || field.FieldType == typeof(long));
                CollectionsMarshal.GetValueRefOrAddDefault(digest.IsChanged, MemberText.DefinitionOf(field), out _) |=
                    !field.IsInitOnly && method is not ConstructorInfo && (use == ILOpCode.Stfld || isCounted);
                break;
        }
    }

    /// <summary>Whether an instruction adds one to a field, or passes it to <see cref="Interlocked"/>.</summary>
    private bool Counts(Instruction each, FieldInfo field)
    {
        var at = Array.BinarySearch(_offsets, each.Offset);
        if (method is ConstructorInfo || (field.FieldType != typeof(int) && field.FieldType != typeof(long)))
            return false;
        if (each.Code is ILOpCode.Stfld or ILOpCode.Stsfld)
            return code.AsSpan(0, at) is [.., { Code: ILOpCode.Ldc_i4_1 or ILOpCode.Conv_i8 }, { Code: ILOpCode.Add or ILOpCode.Add_ovf }];
        return each.Code is ILOpCode.Ldflda or ILOpCode.Ldsflda
            && code.Skip(at).Where(next => next.Kind == OperandType.InlineMethod).Take(1).Select(next => CodeReader.Resolve(method, next))
                .Any(called => called.DeclaringType == typeof(Interlocked) && called.Name != nameof(Interlocked.Read));
    }

    /// <summary>A field that only its own constructor uses does not count. The copy of a record passes all fields on.</summary>
    private bool Initializes(FieldInfo field) => method is ConstructorInfo && !CodeOrigin.IsGenerated(method)
        && field.DeclaringType!.HasSameMetadataDefinitionAs(method.DeclaringType!);

    private string Describe(ExceptionHandlingClause clause) =>
        $"try {Text((int)clause.Flags)} {Place(clause.TryOffset)}-{Place(clause.TryOffset + clause.TryLength)} " +
        $"{Place(clause.HandlerOffset)}-{Place(clause.HandlerOffset + clause.HandlerLength)} " +
        (clause.Flags == ExceptionHandlingClauseOptions.Clause ? digest.Members.NameOf(clause.CatchType!) : "");

    private string Place(int offset) => Text(Array.BinarySearch(_offsets, offset) is var found && found >= 0 ? found : ~found);

    private string Local(int slot)
    {
        _locals.TryAdd(slot, _locals.Count);
        return Text(_locals[slot]);
    }
}
