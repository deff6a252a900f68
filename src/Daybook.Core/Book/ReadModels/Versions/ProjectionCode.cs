using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>Identifies the code between stored events and the read model of a projection.</summary>
/// <param name="Class">The projection.</param>
/// <param name="Id">A hash of that code. It is odd for a Debug build.</param>
/// <param name="Equal">The ids that <c>[HarmlessChange]</c> declares equal to it, the nearest first.</param>
internal sealed record ProjectionCode(Type Class, uint Id, uint[] Equal)
{
    public static bool IsOfApplication(Type type) =>
        type.IsDefined(typeof(ProjectionAttribute), inherit: false) && !CodeOrigin.IsDaybook(type.Assembly);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a <c>[HarmlessChange]</c> is not valid.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public static ProjectionCode Of(Type projection, RegisteredEvents events)
    {
        var attribute = projection.GetCustomAttribute<ProjectionAttribute>()!;
        var origin = new CodeOrigin { IsTrusted = assembly => IsPackage(assembly, projection.Assembly) };
        var stored = ContractsOf(projection, origin).SelectMany(contract => contract.GenericTypeArguments).Distinct();
        var (code, taken) = CodeDigest.Of([projection.Assembly], digest => Describe(digest, projection), origin);
        taken.UnionWith(events.Types.Where(named => attribute.Types?.Contains(named.Key) == true).Select(named => named.Value));
        string[] parts =
        [
            Sorted(attribute.Categories),
            Sorted(attribute.Types),
            Sorted([.. stored.Select(type => PropertyCode.Of(type, withEnums: true))]),
            code,
            CodeDigest.Of([projection.Assembly], digest => DescribeEvents(digest, taken, events), origin),
        ];
        var isDebug = projection.Assembly.GetCustomAttribute<DebuggableAttribute>() is { IsJITOptimizerDisabled: true };
        var id = (FoldIdentity.IdOf(string.Join('\n', parts), version: 1) & ~1u) | (isDebug ? 1u : 0u);
        return new(projection, id, FoldIdentity.EqualTo(id, projection));

        static string Sorted(string[]? texts) => string.Join(',', (texts ?? []).Order(StringComparer.Ordinal));
    }

    /// <summary>Whether another id would be equal if the source were. Debug and Release builds have different code.</summary>
    public bool IsComparableTo(uint other) => (other & 1) == (Id & 1);

    /// <summary>The attribute that declares the change from other code harmless.</summary>
    public string DeclarationFor(uint former) =>
        string.Create(CultureInfo.InvariantCulture, $"[HarmlessChange(\"{former:x8}\", \"{Id:x8}\")]");

    /// <summary>Includes the values that upcasts read, as a fold does, so that a read model changes with the aggregates.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static string DescribeEvents(CodeDigest digest, HashSet<Type> taken, RegisteredEvents events)
    {
        FoldCode.AddUpcastsAndEvents(digest, taken, events);
        digest.Captured.Complete();
        return digest.Finish();
    }

    /// <summary>Values are left out: a projection's static fields and services often differ between starts, and must not rebuild it each
    /// time.</summary>
    /// <returns>The code, and the types that it may take events as.</returns>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static (string Code, HashSet<Type> Taken) Describe(CodeDigest digest, Type projection)
    {
        var origin = digest.Origin;
        var implementations = ContractsOf(projection, origin).SelectMany(contract => projection.GetInterfaceMap(contract).TargetMethods);
        var overrides = projection.GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(method => method.GetBaseDefinition().DeclaringType is var first && first != typeof(object) && !origin.IsOwn(first));
        var constructors = StoredMembers.Fields(projection).Any() ? projection.GetConstructors() : [];
        MethodBase[] methods =
            [.. implementations.Union(overrides).Concat<MethodBase>(constructors).Where(method => origin.IsOwn(method.DeclaringType))];
        foreach (var method in methods.OrderBy(method => method.ToString(), StringComparer.Ordinal))
            digest.Add(method.Name[(method.Name.LastIndexOf('.') + 1)..], method);
        var code = FoldText.None with { Text = digest.Finish() };
        if (FoldSurroundings.UsesReflection(code) || FoldSurroundings.UsesDynamic(code))
            AddConventions(digest, projection);
        var text = digest.Finish().Replace(digest.Members.NameOf(projection), "", StringComparison.Ordinal); // so that it can be renamed
        return (text, [.. digest.Tested, .. digest.TypeArguments]);
    }

    /// <summary>Adds all methods of a class that may find them at run time, as Marten finds <c>Apply</c>, with the events that they take.
    /// </summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static void AddConventions(CodeDigest digest, Type projection)
    {
        var methods = digest.Origin.OwnHierarchy(projection).SelectMany(type => type.GetMethods(CodeDigest.Declared))
            .Where(method => !CodeOrigin.IsGenerated(method)).OrderBy(method => method.ToString(), StringComparer.Ordinal);
        foreach (var method in methods)
        {
            digest.Add(method.Name, method);
            digest.Tested.UnionWith(method.GetParameters().Select(parameter => parameter.ParameterType).Where(digest.Origin.IsOwn));
        }
        digest.Follow();
    }

    /// <summary>The interfaces through which a sink calls it. Indexes do not change the documents.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static IEnumerable<Type> ContractsOf(Type projection, CodeOrigin origin) => projection.GetInterfaces().Where(contract =>
        contract != typeof(IDisposable) && contract != typeof(IAsyncDisposable)
        && CodeOrigin.DefinitionOf(contract) != typeof(IIndexedProjection<>)
        && (!origin.IsOwn(contract) || !projection.GetInterfaces().Any(other => CodeOrigin.IsDaybook(other.Assembly))));

    /// <summary>An update of a database driver, or of a package of Daybook, must not need a new version.</summary>
    private static bool IsPackage(Assembly assembly, Assembly own) =>
        assembly.GetName() is var name && (name.Name is "Daybook.Postgres" or "Daybook.Marten" or "Daybook.EntityFrameworkCore"
            || (name.GetPublicKeyToken() is [_, ..] key && !key.AsSpan().SequenceEqual(own.GetName().GetPublicKeyToken())));
}
