using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Proves that code gives the same result in every process. Whatever it does not know counts as a dependency on the outside.
/// </summary>
/// <param name="origin">Tells whose code a method is.</param>
/// <param name="trustsOpaque">Whether calls to an <see cref="OpaqueLibrary"/> count as repeatable.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class Repeatability(CodeOrigin origin, bool trustsOpaque)
{
    private static readonly string[] s_computing =
        ["System.Collections", "System.Linq", "System.Text", "System.Numerics", "System.Buffers", "System.Runtime.CompilerServices"];

    private readonly VisitedMembers _seen = new();

    /// <param name="used">A method or field that the code refers to.</param>
    public bool Holds(MemberInfo used) => used switch
    {
        FieldInfo field => !field.IsStatic || field.IsInitOnly || CodeOrigin.HasGeneratedName(field.DeclaringType!),
        MethodBase method when origin.IsOwn(method.DeclaringType) =>
            _seen.Prove(method, () => method.GetMethodBody() is not null && CodeReader.MembersOf(method).All(Holds)),
        MethodBase method when origin.IsOpaque(method.DeclaringType) => trustsOpaque,
        MethodBase method => OnlyComputes(method),
        _ => true,
    };

    private static bool OnlyComputes(MethodBase method)
    {
        var (type, area) = (method.DeclaringType!, method.DeclaringType!.Namespace ?? "");
        if (area != "System")
        {
            return method.Name == "get_InvariantCulture" || CodeOrigin.IsDaybook(type.Assembly)
                || Array.Exists(s_computing, known => area.StartsWith(known, StringComparison.Ordinal));
        }
        return type.IsValueType
            ? !(method.IsStatic && method.GetParameters().Length == 0) // the clock and new ids
            : type == typeof(object) || type == typeof(string) || type == typeof(Math) || type == typeof(Array) || type == typeof(Type)
                || type == typeof(StringComparer) || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(Exception));
    }
}
