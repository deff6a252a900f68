using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>Proves from its IL that an application's <c>==</c> or <c>!=</c> only compares fields, as a record's does.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class PlainEquality
{
    private static readonly ConditionalWeakTable<MethodInfo, PlainEquality> s_known = [];

    /// <summary>How the names of opcodes start that move, test or compare for equality, but calculate nothing.</summary>
    private static readonly string[] s_plainCodes =
    [
        "Ldarg", "Ldloc", "Stloc", "Ldobj", "Ldnull", "Ldtoken", "Ldc_i4_0", "Ldc_i4_1", "Br", "Beq", "Bne", "Ceq", "Cgt_un", "Dup", "Pop",
        "Box", "Unbox", "Isinst", "Castclass", "Constrained", "Throw", "Ret",
    ];

    private readonly VisitedMembers _seen = new();
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);

    private PlainEquality(MethodInfo comparison)
    {
        // The operator may reach an override of Equals through the framework.
        var equals = comparison.GetParameters()[0].ParameterType.GetMethods().Where(method =>
            method.Name == nameof(Equals) && method.GetParameters().Length == 1 && !KnownTypes.IsOfFramework(method.DeclaringType!));
        try
        {
            IsPlain = HasPlainCode(comparison) && equals.All(HasPlainCode);
        }
        catch (Exception e) when (e is IOException or TypeLoadException or MissingMemberException or ArgumentException)
        {
            IsPlain = false; // it needs an assembly that is missing
        }
    }

    public bool IsPlain { get; }

    public static PlainEquality Of(MethodInfo comparison) => s_known.GetValue(comparison, static method => new(method));

    /// <summary>Whether it compares every field of a type, and each field's type passes a test.</summary>
    public bool Covers(Type type, Func<Type, bool> test) =>
        IsPlain && StoredMembers.Fields(type).All(field => _read.Contains(field.Name) && test(field.FieldType));

    private bool HasPlainCode(MethodBase method) => _seen.Prove(method, () =>
    {
        var code = CodeReader.Read(method).ToArray();
        var onlyThrows = !code.Any(each => each.Code == ILOpCode.Ret);
        return code.Length > 0 && (onlyThrows || Enumerable.Range(0, code.Length).All(at => IsPlainAt(method, code, at)));
    });

    private bool IsPlainAt(MethodBase method, Instruction[] code, int at)
    {
        var next = code.ElementAtOrDefault(at + 1).Code;
        switch (code[at].Code)
        {
            case ILOpCode.Ldfld or ILOpCode.Ldflda:
                _read.Add(CodeReader.Resolve(method, code[at]).Name);
                return true;
            case ILOpCode.Call or ILOpCode.Callvirt:
                var isOrdinal = code.ElementAtOrDefault(at - 1).Code == ILOpCode.Ldc_i4_4;
                return IsPlainCall((MethodBase)CodeReader.Resolve(method, code[at]), isOrdinal);
            case ILOpCode.Ldc_i4_4: // StringComparison.Ordinal
                return next is ILOpCode.Call or ILOpCode.Callvirt;
            case ILOpCode.Ldstr or ILOpCode.Newobj: // only to make an exception
                return next is ILOpCode.Newobj or ILOpCode.Throw;
            default:
                return s_plainCodes.Any(start => code[at].Code.ToString().StartsWith(start, StringComparison.Ordinal));
        }
    }

    private bool IsPlainCall(MethodBase called, bool isOrdinal) =>
        isOrdinal == called.GetParameters().Any(parameter => parameter.ParameterType == typeof(StringComparison))
        && (KnownTypes.IsOfFramework(called.DeclaringType!)
            ? called.Name is "op_Equality" or "op_Inequality" or "get_Default" or nameof(Equals) or nameof(ReferenceEquals)
                or nameof(GetType) or nameof(Type.GetTypeFromHandle)
            : HasPlainCode(called));
}
