using System.Collections.Immutable;
using Daybook.Core.Model;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Marks;

/// <summary>What a project uses its types for: see TypeRoles in Daybook.Core.</summary>
internal sealed class SymbolRoles
{
    private const int MaxDepth = 16;

    private readonly Dictionary<ITypeSymbol, HashSet<MarkRole>> _seen = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<INamedTypeSymbol, List<(INamedTypeSymbol Type, MarkRole Role)>> _uses = new(SymbolEqualityComparer.Default);

    public SymbolRoles(Compilation compilation, Conventions conventions)
    {
        foreach (var type in Symbols.In(compilation.Assembly.GlobalNamespace))
        {
            if (!type.IsAbstract && type.Has("EventTypeAttribute"))
                Add(type, MarkRole.Event);
            if (Symbols.CreatesItself(type) ? conventions.IsState(type) || type.Has("AggregateAttribute") : new FoldSymbols(type).IsState)
                Add(type, MarkRole.State);
            if (!type.IsAbstract && Symbols.OwnersOf(type).Skip(1).Any(IsContract))
                Use(type, MarkRole.Service);
            foreach (var projection in type.AllInterfaces.Where(i => i is { Name: "IDocumentProjection", TypeArguments.Length: 1 }))
                Add(projection.TypeArguments[0], MarkRole.InState);
            foreach (var handler in type.GetMembers("Handle").OfType<IMethodSymbol>().Where(conventions.IsHandler))
                AddHandler(handler);
        }
    }

    /// <summary>The types that are, derive from or implement a type, each with its role.</summary>
    public IEnumerable<(INamedTypeSymbol Type, MarkRole Role)> Of(INamedTypeSymbol owner) =>
        _uses.TryGetValue(owner, out var uses) ? uses : [];

    public static bool IsPersonal(ITypeSymbol type, string member) =>
        Symbols.SitesOf(type).Any(site => site.Has("PersonalDataAttribute") && MarkRules.AreOneName(site.Name, member));

    /// <summary>Whether a base type can make a class a projection, reaction or behavior.</summary>
    private static bool IsContract(INamedTypeSymbol type) => type.Name is not ("IIdentifiedCommand" or "IRequest" or "IBaseRequest")
        && type.ContainingAssembly?.Name.Split('.')[0] is "Daybook" or "MediatR" or "Marten"
        && type.DeclaringSyntaxReferences.IsEmpty;

    private static bool IsOwn(ITypeSymbol type) => !$"{type.ContainingNamespace}.".StartsWith("System.", StringComparison.Ordinal);

    private static ImmutableArray<ITypeSymbol> ItemsOf(ITypeSymbol type) => type is IArrayTypeSymbol array ? [array.ElementType]
        : type is INamedTypeSymbol named && !IsOwn(type) ? named.TypeArguments
        : Symbols.ItemOf(type) is { } item ? [item] : [];

    private static IEnumerable<ITypeSymbol> DerivedOf(INamedTypeSymbol type, MarkRole role) => role switch
    {
        MarkRole.State => Symbols.VariantsOf(type),
        MarkRole.Event => [],
        _ => type.Marks("JsonDerivedTypeAttribute").Select(mark => mark.ConstructorArguments.FirstOrDefault().Value).OfType<ITypeSymbol>(),
    };

    private static IEnumerable<(string Name, ITypeSymbol Type)> MembersOf(INamedTypeSymbol type) =>
        from member in Symbols.Inherited(type).Where(IsOwn).SelectMany(owner => owner.GetMembers())
        where !member.IsStatic && member is IPropertySymbol or IFieldSymbol
        where member is IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public } || member.Has("JsonIncludeAttribute")
        where !member.Marks("JsonIgnoreAttribute").Any(mark => mark.NamedArguments.All(argument => argument.Value.Value is 1))
        select (member.Name, (member as IPropertySymbol)?.Type ?? ((IFieldSymbol)member).Type);

    private void AddHandler(IMethodSymbol handler)
    {
        Add(handler.Parameters[0].Type, MarkRole.Command);
        var returned = handler.ReturnType;
        while (returned is INamedTypeSymbol { Name: "Task" or "Decision", TypeArguments: [var inner] })
            returned = inner;
        Add(returned, MarkRole.Result);
        foreach (var prepared in handler.Parameters.Where(parameter => parameter.Has("PreparedAttribute")))
            Add(prepared.Type, MarkRole.Result);
    }

    private void Add(ITypeSymbol type, MarkRole role, int depth = 0)
    {
        if (!_seen.TryGetValue(type, out var roles))
            _seen.Add(type, roles = []);
        if (depth > MaxDepth || !roles.Add(role))
            return;
        foreach (var item in ItemsOf(type))
            Add(item, MarkRules.RoleInside(role, isPersonal: false), depth + 1);
        if (type is not INamedTypeSymbol named || !IsOwn(type))
            return;
        Use(named, role);
        foreach (var derived in DerivedOf(named, role))
            Add(derived, role == MarkRole.State ? MarkRole.DerivedState : role, depth + 1);
        foreach (var (name, held) in MembersOf(named))
            Add(held, MarkRules.RoleInside(role, IsPersonal(type, name)), depth + 1);
    }

    private void Use(INamedTypeSymbol type, MarkRole role)
    {
        foreach (var owner in Symbols.OwnersOf(type).Select(each => each.OriginalDefinition))
        {
            if (!_uses.TryGetValue(owner, out var uses))
                _uses.Add(owner, uses = []);
            uses.Add((type, role));
        }
    }
}
