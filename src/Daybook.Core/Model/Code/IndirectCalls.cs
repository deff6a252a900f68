using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Adds the methods to a <see cref="CodeDigest"/> that run although no instruction names them: the overrides of virtual methods,
/// and what .NET calls on the application's objects, such as <c>Equals</c>, <c>CompareTo</c> and the body of an iterator.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class IndirectCalls(CodeDigest digest)
{
    private readonly HashSet<(Type Type, bool MayFormat)> _exposed = [];
    private readonly HashSet<(Type Type, MethodBase Method)> _written = [];
    private readonly List<MethodInfo> _virtuals = [];
    private readonly HashSet<Assembly> _assemblies = [];
    private readonly HashSet<(MethodInfo Called, Assembly Assembly)> _searched = [];
    private readonly HashSet<Assembly> _searchedForOpaque = [];

    /// <summary>Notes that .NET may call a value of a type.</summary>
    /// <param name="type">The type.</param>
    /// <param name="mayFormat">Whether <c>ToString</c> counts. It does not for an object that is merely created, like the state.</param>
    public void Expose(Type type, bool mayFormat)
    {
        if (!_exposed.Add((type, mayFormat)))
            return;
        foreach (var part in type.HasElementType ? [type.GetElementType()!] : type.GenericTypeArguments)
            Expose(part, mayFormat: true);
        if (!digest.Origin.IsOwn(type))
            return;
        _assemblies.Add(type.Assembly);
        if (!type.IsInterface)
            digest.Later(() => AddCallbacks(CodeOrigin.DefinitionOf(type), mayFormat));
    }

    /// <summary>Notes a call that goes to an override if there is one. The copy of a record has no logic.</summary>
    public void AddVirtual(MethodInfo called)
    {
        if (called is not { IsVirtual: true, IsFinal: false, DeclaringType.IsSealed: false, Name: not "<Clone>$" }
            || !digest.Origin.IsOwn(called.DeclaringType) || _virtuals.Contains(called = MemberText.DefinitionOf(called)))
            return;
        _virtuals.Add(called);
        _assemblies.Add(called.Module.Assembly);
    }

    /// <summary>Queues the search for overrides, in each assembly of which the code knows a type.</summary>
    public void AddOverrides()
    {
        if (_searched.Count == _virtuals.Count * _assemblies.Count && _searchedForOpaque.Count == _assemblies.Count)
            return;
        var assemblies = _assemblies.OrderBy(assembly => assembly.GetName().Name, StringComparer.Ordinal).ToArray();
        foreach (var assembly in assemblies)
        {
            if (_searchedForOpaque.Add(assembly) && digest.Origin.Opaque.Count > 0)
                digest.Later(() => ExposeToOpaque(assembly));
        }
        foreach (var called in _virtuals)
        {
            foreach (var assembly in assemblies)
            {
                if (_searched.Add((called, assembly)))
                    digest.Later(() => AddOverrides(called, assembly));
            }
        }
    }

    /// <summary>A library that is not read may call any type that extends it.</summary>
    private void ExposeToOpaque(Assembly assembly)
    {
        var derived = AssemblyTypes.ByBase(assembly).Where(types => digest.Origin.IsOpaque(types.Key)).SelectMany(types => types);
        foreach (var type in derived.OrderBy(type => type.FullName, StringComparer.Ordinal))
            Expose(type, mayFormat: false);
    }

    private void AddOverrides(MethodInfo called, Assembly assembly)
    {
        var owner = called.DeclaringType!;
        var heirs = AssemblyTypes.ByBase(assembly)[owner];
        foreach (var heir in heirs.OrderBy(type => type.FullName, StringComparer.Ordinal))
        {
            Add(heir, digest.Origin.OwnHierarchy(heir).SelectMany(type => type.GetMethods(CodeDigest.Declared))
                .Where(method => (method.IsVirtual || method.IsStatic) && method.DeclaringType != owner
                    && (method.Name == called.Name || method.Name.EndsWith($".{called.Name}", StringComparison.Ordinal))));
        }
    }

    private void AddCallbacks(Type type, bool mayFormat)
    {
        var overrides = digest.Origin.OwnHierarchy(type).SelectMany(each => each.GetMethods(CodeDigest.Declared))
            .Where(method => method.IsVirtual && !digest.Origin.IsOwn(method.GetBaseDefinition().DeclaringType));
        var implementations = type.GetInterfaces().Where(contract => !digest.Origin.IsOwn(contract))
            .SelectMany(contract => type.GetInterfaceMap(contract).TargetMethods)
            .Where(method => digest.Origin.IsOwn(method?.DeclaringType));
        Add(type, overrides.Concat(implementations).Where(method => mayFormat || method.Name != nameof(ToString)));
    }

    /// <summary>What the compiler writes for records and automatic properties has no logic, so only its fields count.</summary>
    private void Add(Type type, IEnumerable<MethodInfo> methods)
    {
        foreach (var method in methods.Select(MemberText.DefinitionOf).OrderBy(method => method.ToString(), StringComparer.Ordinal))
        {
            if (!_written.Add((type, method)))
                continue;
            if (!CodeOrigin.IsGenerated(method))
                digest.Add($"{digest.Members.NameOf(type)} has", method);
            else if (method.IsSpecialName)
                CodeReader.MembersOf(method).OfType<FieldInfo>().Select(MemberText.DefinitionOf).ToList().ForEach(AddField);
        }
    }

    private void AddField(FieldInfo field)
    {
        digest.Values.AddField(field);
        digest.ReadIndirectly.Add(field);
    }
}
