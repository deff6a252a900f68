using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Finds out which methods the code of an assembly refers to. Each assembly is read once, and only for a model that has a
/// suspect method or class.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class Callers
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<string, MethodBase>> s_called = [];

    /// <summary>Whether other code refers to a method, in its own assembly or in that of a type that uses it.</summary>
    public static bool Exist(MethodInfo method, Type user) => Exist(method, [user.Assembly]);

    /// <summary>Whether other code refers to a method, in its own assembly or in one of some others.</summary>
    public static bool Exist(MethodInfo method, Assembly[] users) => users.Prepend(method.Module.Assembly).Distinct()
        .SelectMany(assembly => CalledIn(assembly, method.Name))
        .Any(called => called.HasSameMetadataDefinitionAs(method) || called.HasSameMetadataDefinitionAs(method.GetBaseDefinition())
            || (called.DeclaringType is { IsInterface: true } face && method.IsVirtual && face.IsAssignableFrom(method.DeclaringType)));

    /// <summary>The methods of a name that an assembly refers to, with their type arguments.</summary>
    public static IEnumerable<MethodBase> CalledIn(Assembly assembly, string name) => s_called.GetValue(assembly, Search)[name];

    private static ILookup<string, MethodBase> Search(Assembly assembly)
    {
        Dictionary<int, MethodBase?> called = [];
        foreach (var caller in AssemblyTypes.Of(assembly).SelectMany(type => type.GetMembers(CodeDigest.Declared)).OfType<MethodBase>())
        {
            try
            {
                foreach (var call in CodeReader.Decode(caller).Where(each => each.Kind == OperandType.InlineMethod))
                {
                    if (call.Operand != caller.MetadataToken && !called.ContainsKey(call.Operand))
                        called[call.Operand] = CodeReader.TryResolve(caller, call) as MethodBase;
                }
            }
            catch (Exception e) when (CodeReader.IsUnreadable(e))
            {
                // It needs an assembly that is not deployed, so it cannot run either.
            }
        }
        return called.Values.OfType<MethodBase>().ToLookup(method => method.Name, StringComparer.Ordinal);
    }
}
