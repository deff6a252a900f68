using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers;

/// <summary>Recognises handlers, folds, states and events as the engine does when a book is built: see HandlerFinder,
/// FoldCompiler and EventTypes in Daybook.Core.</summary>
internal sealed class Conventions
{
    private const string Category = "AggregateAttribute";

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
        _handled = new(() => compilation.GetSymbolsWithName(name => name is "Handle" or "Read", SymbolFilter.Member)
            .OfType<IMethodSymbol>().Where(IsHandler)
            .SelectMany(handler => handler.Parameters.Skip(1)).Select(StateOf).OfType<ISymbol>()
            .ToImmutableHashSet(SymbolEqualityComparer.Default));
    }

    /// <summary>The conventions in a compilation; null where it does not use Daybook.</summary>
    public static Conventions? Of(Compilation compilation) =>
        compilation.GetTypeByMetadataName("Daybook.Decision") is { } decision ? new(compilation, decision) : null;

    /// <summary>Whether a method decides commands, as a static handler or as one of MediatR.</summary>
    public bool IsHandler(IMethodSymbol method)
    {
        if (IsQuery(method) || (ReturnsEvents(method) && IsIntended(method)))
            return true;
        if (method is not { Name: "Handle", IsGenericMethod: false, DeclaredAccessibility: Accessibility.Public, Parameters.Length: > 0 })
            return false;
        return method.IsStatic
            ? IsDecision(method.ReturnType)
            : method.ContainingType.AllInterfaces.Any(
                i => i is { Name: "IRequestHandler", TypeArguments.Length: 2 } && IsDecision(i.TypeArguments[1]));
    }

    public static bool IsQuery(IMethodSymbol method) =>
        method is { Name: "Read", IsStatic: true, DeclaredAccessibility: Accessibility.Public }
        && method.Parameters.Skip(1).Any(parameter => LookedUpBy(parameter) is not null);

    /// <summary>Whether a method takes a command and a state, and returns events instead of a decision.</summary>
    public static bool ReturnsEvents(IMethodSymbol method) =>
        method is { Name: "Handle", IsStatic: true, DeclaredAccessibility: Accessibility.Public } && AreEvents(method.ReturnType)
        && MeansEvents(method);

    /// <summary>The same for a method that may be asynchronous, or not public and static.</summary>
    public static bool MeansEvents(IMethodSymbol method) =>
        method is { Name: "Handle" or "HandleAsync", Arity: 0, Parameters.Length: > 1, ReturnType.Name: not "Decision" }
        && AreEvents(method.ReturnType is INamedTypeSymbol { Name: "Task" or "ValueTask", TypeArguments: [var awaited] } ? awaited
            : method.ReturnType)
        && !EventSymbols.IsEvent(method.Parameters[0].Type)
        && method.Parameters.Skip(1).Select(each => each.Type is INamedTypeSymbol { TypeArguments: [_, var state] } ? state : each.Type)
            .OfType<INamedTypeSymbol>().Any(type => new FoldSymbols(type).IsState);

    /// <summary>Whether a method that returns events cannot be a helper: see HandlerIntent in Daybook.Core.</summary>
    public static bool IsIntended(IMethodSymbol method) => method.Parameters.Any(each => LookedUpBy(each) is not null)
        || new ISymbol[] { method, method.ContainingType, method.ContainingAssembly }.Any(place => place.Has("DaybookHandlerAttribute"))
        || method.ContainingType.GetMembers("Handle").OfType<IMethodSymbol>().Any(other =>
            other is { IsStatic: true, DeclaredAccessibility: Accessibility.Public, ReturnType.Name: "Decision" }
            && other.Parameters.Skip(1).Any(parameter => IsNew(other.Parameters[0].Type, parameter)));

    private static bool IsNew(ITypeSymbol command, IParameterSymbol parameter) =>
        parameter.Type is INamedTypeSymbol { Name: not "CommandContext" } type && !parameter.Has("PreparedAttribute")
        && (LookedUpBy(parameter) is not null
            || new FoldSymbols(type.TypeArguments is [_, INamedTypeSymbol each] ? each : type) is { IsState: true, IsPlainClass: true }
            || !(parameter.Has("KeyedByAttribute") || parameter.Has("FixedKeyAttribute")
                || KeyNameOf(command, parameter) == parameter.Name));

    /// <summary>The state of an <c>IAggregates</c> parameter; null for any other parameter.</summary>
    public static INamedTypeSymbol? LookedUpBy(IParameterSymbol parameter) =>
        parameter.Type is INamedTypeSymbol { Name: "IAggregates", ContainingNamespace.Name: "Daybook", TypeArguments: [var state] }
            ? state as INamedTypeSymbol
            : null;

    /// <summary>The property that holds a parameter's key, in any case: that of its name, or else with <c>Id</c> appended.</summary>
    public static string KeyNameOf(ITypeSymbol command, IParameterSymbol parameter) => new[] { parameter.Name, parameter.Name + "Id" }
        .FirstOrDefault(name => Symbols.PropertiesOf(command).Any(each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        ?? parameter.Name;

    private static bool AreEvents(ITypeSymbol type) => EventSymbols.IsFolded(Symbols.UnderlyingOf(type) ?? type)
        || (type is INamedTypeSymbol { IsTupleType: true } tuple && tuple.TupleElements.All(part => EventSymbols.IsFolded(part.Type)))
        || (Symbols.ItemOf(type) is { } item && (item.SpecialType == SpecialType.System_Object || EventSymbols.IsFolded(item)));

    /// <summary>Whether a command's handler takes several aggregates. It is looked for here and in the command's assembly.</summary>
    public bool IsTransaction(ITypeSymbol command) => new[] { _compilation.Assembly, command.ContainingAssembly }.OfType<IAssemblySymbol>()
        .SelectMany(assembly => Symbols.In(assembly.GlobalNamespace)).SelectMany(type => type.GetMembers("Handle")).OfType<IMethodSymbol>()
        .Where(method => IsHandler(method) && SymbolEqualityComparer.Default.Equals(method.Parameters[0].Type, command))
        .Select(handler => handler.Parameters.Skip(1).Where(p => p.Type.Name != "CommandContext" && StateOf(p) is not null).ToList())
        .Any(states => states.Count > 1 || states.Exists(each => each.Type.Name == "IReadOnlyDictionary"));

    /// <summary>Whether a method folds events into a state.</summary>
    public bool IsFold(IMethodSymbol method) => (HasFormOfFold(method) && IsState(method.ContainingType))
        || (method.Name is "Apply" or "Create" or ".ctor" && method.Parameters.Length > 0
            && new FoldSymbols(method.ContainingType) is var folds
            && (_handled.Value.Contains(method.ContainingType) || method.ContainingType.Has(Category)
                || (folds.IsState && folds.Creates.Length > 0 && folds.Applies.Length > 0))
            && folds.Creates.Concat(folds.Applies).Contains(method, SymbolEqualityComparer.Default));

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
            : LookedUpBy(parameter) ?? parameter.Type;
        return type is INamedTypeSymbol { TypeKind: TypeKind.Class, SpecialType: SpecialType.None } named ? named.OriginalDefinition : null;
    }

    private bool IsDecision(ITypeSymbol type) => SymbolEqualityComparer.Default.Equals(type, _decision)
        || SymbolEqualityComparer.Default.Equals(type.OriginalDefinition, _decisionWithResult);
}
