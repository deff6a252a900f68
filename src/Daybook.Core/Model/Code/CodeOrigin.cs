using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Tells the application's code, including its libraries, from .NET and Daybook, whose updates keep their meaning.</summary>
/// <param name="opaque">The assemblies that are too large to read. They do not count as the application's.</param>
internal sealed class CodeOrigin(params Assembly[] opaque)
{
    /// <summary>The public key tokens with which Microsoft signs the runtime and its extensions.</summary>
    private static readonly string[] s_framework =
        ["7cec85d7bea7798e", "b03f5f7f11d50a3a", "b77a5c561934e089", "cc7b13ffcd2ddd51", "31bf3856ad364e35", "adb9793829ddae60"];

    private readonly Dictionary<Assembly, bool> _isOwn = [];

    public IReadOnlyList<Assembly> Opaque => opaque;

    /// <summary>Selects further assemblies whose updates keep their meaning. If set, so do those that are too large to read.</summary>
    public Func<Assembly, bool>? IsTrusted { get; init; }

    public static bool IsDaybook(Assembly assembly) => IsDaybook(assembly.GetName());

    /// <summary>Whether an assembly belongs to .NET or Daybook.</summary>
    public static bool IsPlatform(AssemblyName name) =>
        IsDaybook(name) || s_framework.Contains(Convert.ToHexStringLower(name.GetPublicKeyToken() ?? []));

    /// <summary>Whether the compiler has made up the name of a type. Such names are numbered, and change with unrelated code.</summary>
    public static bool HasGeneratedName(Type type) =>
        type.Name.StartsWith('<') || (type.DeclaringType is { } outer && HasGeneratedName(outer));

    public static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    public static Type DefinitionOf(Type type) => type.IsConstructedGenericType ? type.GetGenericTypeDefinition() : type;

    /// <summary>The same, without an assembly that is too large to read.</summary>
    public CodeOrigin Without(Assembly library) =>
        IsTrusted is { } isTrusted ? new() { IsTrusted = each => each == library || isTrusted(each) } : new([.. opaque, library]);

    /// <summary>Whether a type is declared by the application.</summary>
    public bool IsOwn(Type? type)
    {
        if (type is null or { HasElementType: true } or { IsGenericParameter: true } or { IsFunctionPointer: true })
            return false;
        if (_isOwn.TryGetValue(type.Assembly, out var isOwn))
            return isOwn;
        return _isOwn[type.Assembly] = !IsPlatform(type.Assembly.GetName()) && !IsOpaque(type) && IsTrusted?.Invoke(type.Assembly) != true;
    }

    public bool IsOpaque(Type? type) => type is { HasElementType: false } && Array.IndexOf(opaque, type.Assembly) >= 0;

    /// <summary>A type and its bases, as far as the application declares them, without type arguments.</summary>
    public IEnumerable<Type> OwnHierarchy(Type type)
    {
        for (var next = type; next is not null && IsOwn(next); next = next.BaseType)
            yield return DefinitionOf(next);
    }

    private static bool IsDaybook(AssemblyName name) => name.Name is "Daybook.Abstractions" or "Daybook.Core" or "Daybook.Orleans";
}
