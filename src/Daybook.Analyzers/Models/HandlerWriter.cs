using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Analyzers.Models;

/// <summary>Writes the registration of handlers: see HandlerFinder and HandlerCompiler in Daybook.Core.</summary>
internal sealed class HandlerWriter(Findings findings, ContentWriter contents, KeyWriter keys, StateWriter states, StoredTypes stored)
{
    private const string Preparing =
        "load the data it needs in a class that implements IPrepare<TCommand, TResult>, and take the result as a [Prepared] parameter";

    /// <summary>The types that must be known to JSON: commands, results and what is prepared.</summary>
    public List<ITypeSymbol> Written { get; } = [];

    /// <summary>The methods that were written as handlers, without the helpers that only share their name.</summary>
    public static IEnumerable<IMethodSymbol> HandlersIn(IEnumerable<INamedTypeSymbol> types)
    {
        var all = types.SelectMany(type => type.GetMembers().OfType<IMethodSymbol>()).ToArray();
        var named = Array.FindAll(all, LooksLikeHandler);
        var direct = all.Where(method => Conventions.ReturnsEvents(method) && Conventions.IsIntended(method) && !named.Any(other =>
            SymbolEqualityComparer.Default.Equals(other.Parameters.FirstOrDefault()?.Type, method.Parameters[0].Type)));
        return named.Where(method => method.DeclaredAccessibility == Accessibility.Public || !named.Any(other =>
            other.DeclaredAccessibility == Accessibility.Public
            && SymbolEqualityComparer.Default.Equals(other.ContainingType, method.ContainingType)))
            .Concat(direct).Concat(all.Where(Conventions.IsQuery));
    }

    public static bool LooksLikeHandler(IMethodSymbol method) => method.Name is "Handle" or "HandleAsync"
        && (IsDecision(method.ReturnType) || (method.ReturnType is INamedTypeSymbol { TypeArguments: [var only] } && IsDecision(only)));

    /// <summary>Writes one handler.</summary>
    public void Add(IMethodSymbol method)
    {
        if (WhyUnusable(method) is { } why)
        {
            findings.Refuse(method, why);
            return;
        }
        var command = method.Parameters[0].Type;
        contents.Add(command, method);
        Written.Add(command);
        var slots = method.Parameters.Skip(1).Select(parameter => SlotOf(command, parameter)).ToArray();
        if (slots.Any(slot => slot is null))
            return;
        if (!slots.Any(slot => slot!.StartsWith(".State<", StringComparison.Ordinal)
            || slot.StartsWith(".FixedState<", StringComparison.Ordinal)))
            findings.Refuse(method, "it has no aggregate parameter");
        var arguments = string.Concat(
            method.Parameters.Skip(1).Select((parameter, i) => IsContext(parameter) ? ", context"
                : $", ({Symbols.CodeOf(parameter.Type)})given[{i}]"));
        var (call, result) = ToDecision(method, $"{Symbols.CodeOf(method.ContainingType)}.{method.Name}(command{arguments})");
        findings.Write($"""
            model.AddHandler<{Symbols.CodeOf(command)}>("{DeclarationOf(method)}",
                static handler => handler{string.Concat(slots)}{result}.DeclaredIn(typeof({Symbols.CodeOf(method.ContainingType)})),
                static (command, given, context) => {call});
            """);
    }

    /// <returns>The call as a decision, and the registration of what it returns.</returns>
    private (string Call, string Result) ToDecision(IMethodSymbol method, string call)
    {
        const string Converter = "global::Daybook.Generated.ModelRegistration";
        return Conventions.IsQuery(method) ? ($"{Converter}.Answer({call})", $"{Returns(method.ReturnType)}.AsQuery()")
            : !IsDecision(method.ReturnType) ? ($"{Converter}.Emitting({call})", ".ReturnsEvents()")
            : method.ReturnType is INamedTypeSymbol { TypeArguments: [var returned] } ? ($"{Converter}.Whole({call})", Returns(returned))
            : (call, "");
    }

    private string Returns(ITypeSymbol result)
    {
        Written.Add(result);
        return $".Returns<{Symbols.CodeOf(result)}>(isIdentity: {(stored.AreIdentical(result) ? "true" : "false")})";
    }

    private string? SlotOf(ITypeSymbol command, IParameterSymbol parameter)
    {
        if (parameter.Marks("FixedKeyAttribute").FirstOrDefault() is { } fixedKey)
            return FixedSlotOf(parameter, fixedKey.ConstructorArguments.FirstOrDefault().Value as string);
        if (IsContext(parameter))
            return ".Context()";
        if (parameter.Has("PreparedAttribute"))
        {
            Written.Add(parameter.Type);
            return $".Prepared<{Symbols.CodeOf(parameter.Type)}>()";
        }
        if (Conventions.LookedUpBy(parameter) is { } looked)
        {
            states.Add(looked);
            return $".Lookup<{Symbols.CodeOf(looked)}>()";
        }
        if (parameter.Type is INamedTypeSymbol { TypeKind: TypeKind.Interface, Name: not "IReadOnlyDictionary" } service
            && !new FoldSymbols(service).IsState)
        {
            findings.Refuse(parameter, "it is not a state, and a handler takes no services. Fetch the data in a class that implements " +
                "IPrepare<TCommand, TResult>, and take the result as a [Prepared] parameter");
            return null;
        }
        var marked = parameter.Marks("KeyedByAttribute").FirstOrDefault()?.ConstructorArguments
            .SelectMany(argument => argument.Kind == TypedConstantKind.Array ? argument.Values : ImmutableArray.Create(argument))
            .Select(value => (string)value.Value!).ToArray();
        var properties = (marked ?? [Conventions.KeyNameOf(command, parameter)]).Select(name => KeyProperty(command, parameter, name))
            .OfType<IPropertySymbol>().ToArray();
        if (properties.Length < (marked?.Length ?? 1))
            return null;
        if (parameter.Type is INamedTypeSymbol { Name: "IReadOnlyDictionary", TypeArguments: [var key, INamedTypeSymbol each] } many)
        {
            states.Add(each);
            var isEachRequired = many.TypeArgumentNullableAnnotations[1] != NullableAnnotation.Annotated;
            return $".State<{Symbols.CodeOf(each)}>({keys.List(command, properties[0], key, Symbols.CodeOf(each))}, " +
                $"isRequired: {(isEachRequired ? "true" : "false")})";
        }
        if (parameter.Type is not INamedTypeSymbol { TypeKind: TypeKind.Class, SpecialType: SpecialType.None } state)
        {
            findings.Refuse(parameter, "it is neither a state record, a dictionary of them, a CommandContext, nor marked [Prepared]");
            return null;
        }
        states.Add(state);
        var isRequired = parameter.NullableAnnotation != NullableAnnotation.Annotated;
        return $".State<{Symbols.CodeOf(state)}>({keys.Of(command, properties)}, isRequired: {(isRequired ? "true" : "false")})";
    }

    private string? FixedSlotOf(IParameterSymbol parameter, string? key)
    {
        if (parameter.Has("KeyedByAttribute") || parameter.Has("PreparedAttribute"))
            return Refuse("it combines [FixedKey] with [KeyedBy] or [Prepared]; remove one");
        if (parameter.Type is not INamedTypeSymbol { TypeKind: TypeKind.Class, SpecialType: SpecialType.None } state
            || IsContext(parameter))
            return Refuse("it has [FixedKey], so it must be a single state record");
        if (key is not { Length: > 0 } || key.Any(char.IsControl))
            return Refuse("its [FixedKey] is empty or contains a control character");
        states.Add(state);
        var isRequired = parameter.NullableAnnotation != NullableAnnotation.Annotated ? "true" : "false";
        return $".FixedState<{Symbols.CodeOf(state)}>({SymbolDisplay.FormatLiteral(key, quote: true)}, isRequired: {isRequired})";

        string? Refuse(string why)
        {
            findings.Refuse(parameter, why);
            return null;
        }
    }

    private IPropertySymbol? KeyProperty(ITypeSymbol command, IParameterSymbol parameter, string name)
    {
        var properties = Symbols.PropertiesOf(command).Where(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .ToArray();
        if (properties.FirstOrDefault(property => property.Name == name) is { } exact)
            return exact;
        if (properties.Length == 1)
            return properties[0];
        findings.Refuse(parameter, properties.Length == 0
            ? $"'{command.Name}' has no property '{name}' to hold its key; rename the parameter, name the property with [KeyedBy], " +
                "or give a constant key with [FixedKey]"
            : $"it could refer to '{string.Join("' or '", properties.Select(property => property.Name))}'; choose with [KeyedBy]");
        return null;
    }

    private static string? WhyUnusable(IMethodSymbol method)
    {
        if (!IsDecision(method.ReturnType) && LooksLikeHandler(method))
            return $"it is asynchronous; a handler decides from its command and states alone, so return Decision, and {Preparing}";
        if (method.Name == "HandleAsync")
            return "it is not asynchronous; rename it to Handle";
        if (!method.IsStatic)
            return $"it is an instance method; make it static, and {Preparing}";
        if (method.DeclaredAccessibility != Accessibility.Public)
            return "it is not public; make it public, or rename it if it is not a handler";
        if (method.IsGenericMethod || method.ContainingType.IsGenericType)
            return "it is generic; write one handler for each command type";
        if (method.Parameters.Length < 2)
            return "it needs a command and at least one aggregate as parameters";
        return method.Parameters.FirstOrDefault(parameter => parameter.RefKind != RefKind.None || parameter.IsParams
            || parameter.Type.IsRefLikeType) is { } odd
            ? $"its parameter '{odd.Name}' is passed by reference or a params array; pass one value"
            : null;
    }

    private static bool IsContext(IParameterSymbol parameter) => parameter.Type.ToDisplayString() == "Daybook.CommandContext";

    private static bool IsDecision(ITypeSymbol type) =>
        type is { Name: "Decision", ContainingNamespace: { Name: "Daybook", ContainingNamespace.IsGlobalNamespace: true } };

    /// <summary>The declaration as the engine writes it, so that it recognises a handler that is also found by reflection.</summary>
    private static string DeclarationOf(IMethodSymbol method) =>
        $"{FullNameOf(method.ContainingType)}.{method.Name}({string.Join(", ", method.Parameters.Select(parameter => ShortNameOf(parameter.Type)))})";

    /// <summary>The name that reflection gives a type.</summary>
    public static string FullNameOf(INamedTypeSymbol type) => type.ContainingType is { } outer
        ? $"{FullNameOf(outer)}+{type.MetadataName}"
        : type.ContainingNamespace.IsGlobalNamespace ? type.MetadataName
            : $"{type.ContainingNamespace.ToDisplayString()}.{type.MetadataName}";

    private static string ShortNameOf(ITypeSymbol type) =>
        type is IArrayTypeSymbol array ? $"{ShortNameOf(array.ElementType)}[]" : type.MetadataName;
}
