using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>How much of each assembly a <see cref="CodeDigest"/> may read. Changing a limit changes the ids of the folds near it.</summary>
/// <param name="roots">The assemblies of the methods at which the digest starts.</param>
/// <param name="origin">Tells which assemblies are read.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class CodeBounds(IReadOnlyCollection<Assembly> roots, CodeOrigin origin)
{
    public const int LibraryMethods = 300;

    private const int ApplicationMethods = 50_000;
    private const int LibraryValues = 100_000;
    private const int ApplicationValues = 2_000_000;

    private readonly Dictionary<Assembly, Share> _shares = [];
    private readonly HashSet<(Module, int Token)> _counted = [];
    private readonly HashSet<(Module, int Token)> _resolved = [];
    private readonly Queue<MethodBase> _unscanned = [];

    /// <summary>The budget for values that do not belong to a library.</summary>
    public WalkBudget Values { get; } = new(ApplicationValues);

    /// <summary>The first assembly that has exceeded its budget. The digest is then void.</summary>
    public Assembly? Exceeded { get; private set; }

    public static bool ReferencesDaybook(Assembly assembly) => References(assembly, typeof(Decision).Assembly.GetName().Name);

    /// <summary>The budget for what an assembly's static fields hold.</summary>
    public WalkBudget ValuesOf(Assembly assembly) => ShareOf(assembly).Values;

    public bool IsLibrary(Assembly assembly) => ValuesOf(assembly) != Values;

    /// <summary>Counts a method. For a library it counts all that the method calls too, which costs far less than describing it.</summary>
    public void Count(MethodBase method)
    {
        Add(method);
        while (Exceeded is null && _unscanned.TryDequeue(out var next))
        {
            try
            {
                Scan(next);
            }
            catch (Exception e) when (CodeReader.IsUnreadable(e))
            {
                // The digest cannot read it either.
            }
        }
    }

    public void Exceed(Assembly assembly) => Exceeded ??= assembly;

    private void Add(MethodBase? method)
    {
        if (method is null || !origin.IsOwn(method.DeclaringType) || !_counted.Add((method.Module, method.MetadataToken)))
            return;
        var assembly = method.Module.Assembly;
        if (!ShareOf(assembly).Methods.TrySpend())
            Exceed(assembly);
        else if (IsLibrary(assembly))
            _unscanned.Enqueue(method);
    }

    private void Scan(MethodBase method)
    {
        foreach (var each in CodeReader.Decode(method))
        {
            var runsCode = each.Kind == OperandType.InlineMethod || each.Code is ILOpCode.Ldsfld or ILOpCode.Ldsflda;
            if (runsCode && _resolved.Add((method.Module, each.Operand)) && CodeReader.TryResolve(method, each) is { } used)
                Add(used as MethodBase ?? used.DeclaringType?.TypeInitializer);
        }
    }

    private Share ShareOf(Assembly assembly)
    {
        if (_shares.TryGetValue(assembly, out var share))
            return share;
        if (roots.Contains(assembly) || ReferencesDaybook(assembly))
            return _shares[assembly] = new(new(ApplicationMethods), Values);

        // A library that builds on an opaque one, such as its JSON converters, is opaque too.
        var usesOpaque = origin.Opaque.Select(opaque => opaque.GetName().Name).Any(name => References(assembly, name));
        return _shares[assembly] = new(new(usesOpaque ? 0 : LibraryMethods), new(LibraryValues));
    }

    private static bool References(Assembly assembly, string? name) => assembly.GetReferencedAssemblies().Any(each => each.Name == name);

    private sealed record Share(WalkBudget Methods, WalkBudget Values);
}
