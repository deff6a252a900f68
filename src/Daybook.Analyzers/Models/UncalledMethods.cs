using Daybook.Diagnostics;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Analyzers.Models;

/// <summary>Finds the folds, handlers, validations, reactions and behaviors that nothing would call. A trimmed program has no IL to
/// find them by: see UncalledFolds, SkippedHandlers and UnregisteredClasses in Daybook.Core.</summary>
internal sealed class UncalledMethods(Compilation compilation, CancellationToken cancellationToken)
{
    private readonly Dictionary<string, IMethodSymbol[]> _called = [];

    /// <summary>Whether the project's code refers to a method.</summary>
    public bool IsCalled(IMethodSymbol method) => method.DeclaringSyntaxReferences.IsEmpty || CalledBy(method.Name).Any(called =>
        Same(called.OriginalDefinition, method.OriginalDefinition) || Same(called, method.OverriddenMethod)
        || Same(method.ContainingType.FindImplementationForInterfaceMember(called), method));

    /// <summary>The methods of a state that have the form of a fold under another name.</summary>
    public IEnumerable<(IMethodSymbol Method, string Why)> FoldsOf(INamedTypeSymbol state, FoldSymbols folds) =>
        from method in Symbols.Inherited(state).SelectMany(type => type.GetMembers()).OfType<IMethodSymbol>()
        where method is { MethodKind: MethodKind.Ordinary, Name: not ("Apply" or "Create" or "ShouldDelete" or "Handle" or "Evolve") }
        let taken = method.Parameters.Select(each => each.Type).Where(type => type.Name != "EventContext" && !Same(type, state)).ToArray()
        where taken.Length == 1 && EventSymbols.IsFolded(taken[0])
        let creates = method.IsStatic && !method.Parameters.Any(each => Same(each.Type, state))
        where (method.ReturnsVoid && !creates) || Symbols.Inherited(method.ReturnType).Any(type => Same(type, state))
        let meant = creates ? "Create" : "Apply"
        let folded = creates ? folds.Creates.Concat(folds.Applies) : folds.Applies
        where !folded.Any(fold => Covers(fold, taken[0], isMisspelled: Spelling.AreSimilar(method.Name, meant)))
        where !IsCalled(method)
        select (method,
            $"it is never called, so '{taken[0].Name}' does not change the state; make it public and name it {meant}, or remove it");

    /// <summary>The handlers that are not among the registered ones, and the validations that those do not get.</summary>
    public IEnumerable<(IMethodSymbol Method, string Why)> NextTo(IMethodSymbol[] registered, INamedTypeSymbol[] types) =>
        from method in types.SelectMany(type => type.GetMembers()).OfType<IMethodSymbol>()
        where !registered.Any(handler => Same(handler, method))
        let why = WhyHandlerIsSkipped(method, registered) ?? WhyValidationIsSkipped(method, registered)
            ?? WhyValidationIsStray(method, registered)
        where why is not null && !IsCalled(method)
        select (method, why);

    /// <summary>The reactions and behaviors that the project does not register, derive from or hold.</summary>
    public IEnumerable<(INamedTypeSymbol Type, bool IsReaction)> UnregisteredIn(INamedTypeSymbol[] types) =>
        from type in types
        where type is { TypeKind: TypeKind.Class, IsAbstract: false, IsGenericType: false }
        let faces = type.AllInterfaces.Select(face => face.ToDisplayString()).ToArray()
        let isReaction = faces.Contains("Daybook.Reactions.IReaction")
        where isReaction || faces.Contains("Daybook.ICommandBehavior")
        where !CalledBy(isReaction ? "AddReaction" : "AddBehavior").SelectMany(called => called.TypeArguments).Any(known =>
            compilation.HasImplicitConversion(known, type) || (known.IsAbstract && compilation.HasImplicitConversion(type, known))
            || Symbols.FieldsOf(known).Any(field => Same(field.Type, type)))
        select (type, isReaction);

    private static bool Same(ISymbol? one, ISymbol? other) => SymbolEqualityComparer.Default.Equals(one, other);

    private static string? WhyHandlerIsSkipped(IMethodSymbol method, IMethodSymbol[] registered)
    {
        if (method.Parameters.IsEmpty || !(HandlerWriter.LooksLikeHandler(method) || Conventions.MeansEvents(method)))
            return null;
        var isUsable = Conventions.ReturnsEvents(method);
        if (registered.FirstOrDefault(handler => Same(handler.Parameters.FirstOrDefault()?.Type, method.Parameters[0].Type)) is { } rival)
            return isUsable && Conventions.IsIntended(method)
                ? $"it is never called, because {rival.ContainingType.Name}.Handle takes the same command; remove one of them"
                : null;
        return isUsable
            ? "it may be a helper. If it is a handler, mark it, its class or its assembly with [DaybookHandler]. Otherwise rename it"
            : "it is never called, and its command has no handler; make it public, static and synchronous, or rename it";
    }

    private static string? WhyValidationIsSkipped(IMethodSymbol method, IMethodSymbol[] registered)
    {
        var isSuspect = method.Name is "Validate" or "Before" or "ValidateAsync" or "BeforeAsync"
            ? method.DeclaredAccessibility != Accessibility.Public
            : method.IsStatic && Spelling.AreSimilar(method.Name, "Validate");
        return isSuspect && registered.Any(handler =>
            Symbols.Inherited(handler.ContainingType).Any(type => Same(type, method.ContainingType))
            && handler.Parameters.Any(given => method.Parameters.Any(taken => Same(given.Type, taken.Type))))
            ? "it is never called, so it does not check the command; make it a public static method named Validate, or remove it"
            : null;
    }

    private static string? WhyValidationIsStray(IMethodSymbol method, IMethodSymbol[] registered)
    {
        if (method is not { Name: "Validate" or "Before", IsVirtual: false, IsAbstract: false, IsOverride: false })
            return null;
        var taken = method.Parameters.Select(each => each.Type).Concat(method.IsStatic ? [] : [method.ContainingType]).ToArray();
        var decides = Symbols.Inherited(method.ReturnType).Any(type => type.ToDisplayString() == "Daybook.Decision");
        var handler = registered.FirstOrDefault(each => taken.Any(type => Same(type, each.Parameters.FirstOrDefault()?.Type)));
        if (handler is null || Symbols.Inherited(handler.ContainingType).Any(type => Same(type, method.ContainingType)))
            return null;
        return decides || (method.IsStatic && handler.Parameters.Skip(1).Any(given => taken.Any(type => Same(type, given.Type))))
            ? $"it is never called, so it does not check the command; move it into {handler.ContainingType.Name}, or remove it"
            : null;
    }

    /// <summary>Whether a fold takes an event. One for a base type must name the event's type, or pass its parameter on.</summary>
    private bool Covers(IMethodSymbol fold, ITypeSymbol @event, bool isMisspelled)
    {
        var parameter = FoldSymbols.EventOf(fold);
        if (Same(parameter.Type, @event))
            return true;
        if (isMisspelled || !compilation.HasImplicitConversion(@event, parameter.Type))
            return !isMisspelled && compilation.HasImplicitConversion(parameter.Type, @event);
        return fold.IsVirtual || fold.DeclaringSyntaxReferences.IsEmpty || fold.DeclaringSyntaxReferences
            .SelectMany(each => each.GetSyntax(cancellationToken).DescendantNodes().OfType<IdentifierNameSyntax>())
            .Any(use => use.Identifier.ValueText == @event.Name
                || (use.Identifier.ValueText == parameter.Name
                    && use.Parent is not MemberAccessExpressionSyntax { Parent: not InvocationExpressionSyntax }));
    }

    /// <summary>The methods of a name that the project refers to. Candidates count, since generated code is missing.</summary>
    private IMethodSymbol[] CalledBy(string name) => _called.TryGetValue(name, out var known) ? known : _called[name] =
    [
        .. from tree in compilation.SyntaxTrees
           from use in tree.GetRoot(cancellationToken).DescendantNodes().OfType<SimpleNameSyntax>()
           where use.Identifier.ValueText == name
           let found = compilation.GetSemanticModel(tree).GetSymbolInfo(use, cancellationToken)
           from method in found.CandidateSymbols.Append(found.Symbol).OfType<IMethodSymbol>()
           select method,
    ];
}
