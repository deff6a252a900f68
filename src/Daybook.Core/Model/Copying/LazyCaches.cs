using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Fills the caches of a state and its parts, such as that of <c>int Total() => _total ??= Items.Sum()</c>, so that two states can be
/// compared. A cache is a private field that one method without parameters reads, sets and returns, and that other code only clears.
/// </summary>
/// <param name="state">The state type.</param>
/// <param name="copier">Copies its parts.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class LazyCaches(Type state, StateCopier copier)
{
    private readonly ConcurrentDictionary<Type, MethodInfo[]> _fillers = new();

    /// <param name="value">A copy of a state that nobody else uses.</param>
    public void Fill(object value)
    {
        var parts = new HashSet<object>(ReferenceEqualityComparer.Instance) { value };
        new StateCopier(state) { Replace = Note }.Copy(value);
        foreach (var part in parts)
        {
            foreach (var method in _fillers.GetOrAdd(part.GetType(), FillersOf))
                Call(method, part);
        }

        object? Note(object part)
        {
            parts.Add(part);
            return null;
        }
    }

    /// <summary>A method that counts or sets a flag returns another result the second time, so it is tried on a copy first.</summary>
    private void Call(MethodInfo method, object part)
    {
        try
        {
            var trial = copier.Copy(part);
            var first = method.Invoke(trial, null);
            if (Equals(first, method.Invoke(trial, null)))
                method.Invoke(part, null);
        }
        catch (TargetInvocationException)
        {
            // It has no result for this state, so the handler has cached none either.
        }
    }

    private static MethodInfo[] FillersOf(Type type) =>
    [
        .. from field in PrivateMembers.FieldsOf(type)
           where !field.IsPublic && !field.IsInitOnly
           let writers = field.DeclaringType!.GetMethods(CodeDigest.Declared).Where(method => Sets(method, field)).ToArray()
           where writers is [{ IsStatic: false, IsGenericMethod: false } only] && only.GetParameters() is [] && Returns(only, field)
           select writers[0],
    ];

    private static bool Returns(MethodInfo method, FieldInfo field) =>
        method.ReturnType.IsAssignableFrom(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType)
        && CodeReader.Read(method).Any(each => each.Code is ILOpCode.Ldfld or ILOpCode.Ldflda && Names(method, each, field));

    /// <summary>Whether a method gives the field a value other than null.</summary>
    private static bool Sets(MethodInfo method, FieldInfo field)
    {
        Instruction[] code = [.. CodeReader.Read(method)];
        return code.Where((each, i) => each.Code == ILOpCode.Stfld && code[i - 1].Code != ILOpCode.Ldnull)
            .Any(each => Names(method, each, field));
    }

    private static bool Names(MethodInfo method, Instruction instruction, FieldInfo field) =>
        CodeReader.TryResolve(method, instruction)?.HasSameMetadataDefinitionAs(field) == true;
}
