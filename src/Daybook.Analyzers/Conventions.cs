using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers;

/// <summary>Recognises handlers, folds, states and events as the engine does when a book is built: see HandlerFinder,
/// FoldCompiler and EventTypes in Daybook.Core.</summary>
internal sealed class Conventions
{
    private readonly Compilation _compilation;
    private readonly INamedTypeSymbol _decision;
    private readonly INamedTypeSymbol? _decisionWithResult;
    private readonly INamedTypeSymbol? _eventType;
    private readonly INamedTypeSymbol? _eventData;
    private readonly INamedTypeSymbol? _prepared;
    private readonly Lazy<ImmutableHashSet<ISymbol>> _handled;

    private Conventions(Compilation compilation, INamedTypeSymbol decision)
    {
        _compilation = compilation;
        _decision = decision;
        _decisionWithResult = compilation.GetTypeByMetadataName("Daybook.Decision`1");
        _eventType = compilation.GetTypeByMetadataName("Daybook.EventTypeAttribute");
        _eventData = compilation.GetTypeByMetadataName("Daybook.EventData");
        _prepared = compilation.GetTypeByMetadataName("Daybook.PreparedAttribute");
        _handled = new(() => compilation.GetSymbolsWithName("Handle", SymbolFilter.Member).OfType<IMethodSymbol>().Where(IsHandler)
            .SelectMany(handler => handler.Parameters.Skip(1)).Select(StateOf).OfType<ISymbol>()
            .ToImmutableHashSet(SymbolEqualityComparer.Default));
    }

    /// <summary>The conventions in a compilation; null where it does not use Daybook.</summary>
    public static Conventions? Of(Compilation compilation) =>
        compilation.GetTypeByMetadataName("Daybook.Decision") is { } decision ? new(compilation, decision) : null;

    /// <summary>Whether a method decides commands, as a static handler or as one of MediatR.</summary>
    public bool IsHandler(IMethodSymbol method)
    {
        if (method is not { Name: "Handle", IsGenericMethod: false, DeclaredAccessibility: Accessibility.Public, Parameters.Length: > 0 })
            return false;
        return method.IsStatic
            ? IsDecision(method.ReturnType)
            : method.ContainingType.AllInterfaces.Any(
                i => i is { Name: "IRequestHandler", TypeArguments.Length: 2 } && IsDecision(i.TypeArguments[1]));
    }

    /// <summary>Whether a command's handler takes several aggregates. It is looked for here and in the command's assembly.</summary>
    public bool IsTransaction(ITypeSymbol command) => new[] { _compilation.Assembly, command.ContainingAssembly }.OfType<IAssemblySymbol>()
        .SelectMany(assembly => Symbols.In(assembly.GlobalNamespace)).SelectMany(type => type.GetMembers("Handle")).OfType<IMethodSymbol>()
        .Where(method => IsHandler(method) && SymbolEqualityComparer.Default.Equals(method.Parameters[0].Type, command))
        .Select(handler => handler.Parameters.Skip(1).Where(p => p.Type.Name != "CommandContext" && StateOf(p) is not null).ToList())
        .Any(states => states.Count > 1 || states.Exists(each => each.Type.Name == "IReadOnlyDictionary"));

    /// <summary>Whether a method folds events into a state.</summary>
    public bool IsFold(IMethodSymbol method) => HasFormOfFold(method) && IsState(method.ContainingType);

    /// <summary>Whether handlers ask for a type, or it folds an event with a stable name.</summary>
    public bool IsState(INamedTypeSymbol type) => _handled.Value.Contains(type.OriginalDefinition)
        || type.GetMembers().OfType<IMethodSymbol>().Any(method => HasFormOfFold(method) && NameOf(method.Parameters[0].Type) is not null);

    /// <summary>The stable name of an event type; null where it has none.</summary>
    public string? NameOf(ITypeSymbol type) => type.GetAttributes()
        .FirstOrDefault(attribute => SymbolEqualityComparer.Default.Equals(attribute.AttributeClass, _eventType))?
        .ConstructorArguments.FirstOrDefault().Value as string;

    /// <summary>Whether values of a type would be stored, and there is no name to store them under. False for the base type of events, and
    /// for EventData, which has its name with it.</summary>
    public bool LacksName(ITypeSymbol type) =>
        type is INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false, SpecialType: SpecialType.None,
            IsAnonymousType: false }
        && NameOf(type) is null && !SymbolEqualityComparer.Default.Equals(type, _eventData)
        && !Symbols.In(_compilation.Assembly.GlobalNamespace).Any(other => NameOf(other) is not null && Symbols.IsBase(type, other));

    private static bool HasFormOfFold(IMethodSymbol method) =>
        method is { Name: "Create", IsStatic: true } or { Name: "Apply", IsStatic: false }
        && method is { DeclaredAccessibility: Accessibility.Public, IsGenericMethod: false, Parameters.Length: 1 }
        && (SymbolEqualityComparer.Default.Equals(method.ReturnType, method.ContainingType)
            || (method.ReturnType is INamedTypeSymbol made && Symbols.IsBase(method.ContainingType, made)));

    /// <summary>The state that a parameter of a handler asks for; null for one that asks for something else.</summary>
    public INamedTypeSymbol? StateOf(IParameterSymbol parameter)
    {
        if (parameter.GetAttributes().Any(attribute => SymbolEqualityComparer.Default.Equals(attribute.AttributeClass, _prepared)))
            return null;
        var type = parameter.Type is INamedTypeSymbol { Name: "IReadOnlyDictionary", TypeArguments.Length: 2 } many ? many.TypeArguments[1]
            : parameter.Type;
        return type is INamedTypeSymbol { TypeKind: TypeKind.Class, SpecialType: SpecialType.None } named ? named.OriginalDefinition : null;
    }

    private bool IsDecision(ITypeSymbol type) => SymbolEqualityComparer.Default.Equals(type, _decision)
        || SymbolEqualityComparer.Default.Equals(type.OriginalDefinition, _decisionWithResult);
}
