using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers;

/// <summary>The members of a state that fold events: see FoldForms in Daybook.Core.</summary>
internal sealed class FoldSymbols
{
    private readonly INamedTypeSymbol _state;
    private readonly IMethodSymbol[] _named;

    public FoldSymbols(INamedTypeSymbol state)
    {
        _state = state;
        _named = [.. state.GetMembers("Create").Concat(Symbols.Inherited(state).SelectMany(type => type.GetMembers("Apply")))
            .OfType<IMethodSymbol>()];
        var usable = _named.Where(method => WhyUnusable(method, state) is null).ToLookup(method => method.Name);
        IsPlainClass = !usable["Create"].Any() || usable["Apply"].Any(method => method.ReturnsVoid);
        Applies = OnePerEvent(usable["Apply"].Concat(_named.Where(method => IsStaticApply(method)
            && (IsPlainClass || (!IsHelper(method) && IsOwn(method.Parameters[1]))))));
        IsPlainClass |= Applies.Any(method => method.ReturnsVoid);
        var constructors = IsPlainClass && !state.IsAbstract ? state.InstanceConstructors.ToArray() : [];
        Creates = OnePerEvent(usable["Create"].Concat(constructors.Where(each =>
            each.DeclaredAccessibility == Accessibility.Public && ParametersOf(each) is [var only] && EventSymbols.IsFolded(only.Type))));
        StartsEmpty = Creates.Length == 0 && Applies.Any(method => method.IsStatic || method.ReturnsVoid)
            && constructors.Any(each => each.Parameters.IsEmpty);
    }

    public bool IsPlainClass { get; }

    public IMethodSymbol[] Creates { get; }

    public IMethodSymbol[] Applies { get; }

    /// <summary>Whether the first event is applied to a state that the parameterless constructor makes.</summary>
    public bool StartsEmpty { get; }

    /// <summary>Whether an event with a stable name creates the state.</summary>
    public bool IsState => (StartsEmpty ? Applies : Creates).Any(member => EventSymbols.IsFolded(EventOf(member).Type));

    /// <summary>The methods that look like folds and cannot be called.</summary>
    public IEnumerable<(IMethodSymbol Method, string Why)> Unusable =>
        from method in _named
        let why = WhyUnusable(method, _state)
        where why is not null && method.Parameters.Length > 0 && !IsStaticApply(method)
        where (EventSymbols.IsFolded(method.Parameters[0].Type) && !IsHelper(method)) || method is
        { Name: "Apply", IsStatic: false, DeclaredAccessibility: Accessibility.Public, IsGenericMethod: false, Parameters.Length: 1 }
        select (method, why);

    /// <summary>The static methods that would be folds if they took the event first.</summary>
    public IEnumerable<IMethodSymbol> Reversed =>
        _named.Where(method => !Applies.Contains(method, SymbolEqualityComparer.Default) && IsStaticApply(method) && !IsHelper(method));

    /// <summary>The parameter that takes the event.</summary>
    public static IParameterSymbol EventOf(IMethodSymbol fold) => ParametersOf(fold) is [var first, var second]
        && Symbols.Inherited(first.Type).Contains(fold.ContainingType, SymbolEqualityComparer.Default) ? second : fold.Parameters[0];

    /// <summary>Whether its last parameter receives the event's stream, version and metadata.</summary>
    public static bool TakesContext(IMethodSymbol fold) =>
        fold.Parameters is [_, .., var last] && last.Type.ToDisplayString() == "Daybook.EventContext";

    private static IParameterSymbol[] ParametersOf(IMethodSymbol fold) =>
        [.. fold.Parameters.Take(fold.Parameters.Length - (TakesContext(fold) ? 1 : 0))];

    private static IMethodSymbol[] OnePerEvent(IEnumerable<IMethodSymbol> folds) =>
        [.. folds.GroupBy(fold => Symbols.CodeOf(EventOf(fold).Type)).Select(same => same.First())];

    private static bool IsEnvelope(IParameterSymbol parameter) => parameter.Type.Name == "IEvent"
        && parameter.Type.ContainingNamespace.ToDisplayString() is "JasperFx.Events" or "Marten.Events";

    private bool IsOwn(IParameterSymbol parameter) => SymbolEqualityComparer.Default.Equals(parameter.Type, _state);

    private bool IsStaticApply(IMethodSymbol method) =>
        method is { Name: "Apply", IsStatic: true, DeclaredAccessibility: Accessibility.Public, Arity: 0 }
        && ParametersOf(method) is [var one, var two] && IsOwn(one) != IsOwn(two) && EventSymbols.IsFolded(EventOf(method).Type)
        && (method.ReturnsVoid || Symbols.Inherited(method.ReturnType).Contains(_state, SymbolEqualityComparer.Default));

    /// <summary>Whether the state folds the method's event with another method.</summary>
    private bool IsHelper(IMethodSymbol method) => _named.Any(other =>
        WhyUnusable(other, _state) is null && SymbolEqualityComparer.Default.Equals(other.Parameters[0].Type, EventOf(method).Type));

    private static string? WhyUnusable(IMethodSymbol method, INamedTypeSymbol state)
    {
        if (method.Parameters.Any(IsEnvelope))
            return "it takes Marten's IEvent; take the event itself, and an EventContext as the last parameter for its metadata";
        if (method.IsStatic != (method.Name == "Create"))
            return method.IsStatic ? "it must not be static, unless it is public and takes the event and the state"
                : "it must be static, since it creates the initial state";
        if (method.DeclaredAccessibility != Accessibility.Public)
            return "it is not public; make it public";
        if (method.IsGenericMethod)
            return "it is generic; write one method for each event type, or for a base type of them";
        if (ParametersOf(method).Length != 1 || method.Parameters[0].RefKind != RefKind.None || method.Parameters[0].Type.IsRefLikeType)
            return "it must take one event by value, and nothing else apart from an EventContext";
        return Symbols.Inherited(method.ReturnType).Contains(state, SymbolEqualityComparer.Default)
            || method is { ReturnsVoid: true, IsStatic: false, IsAsync: false }
            ? null
            : $"it must return the new {state.Name} synchronously, not {Symbols.NameOf(method.ReturnType)}";
    }
}
