using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Keys;

/// <summary>A handler's parameter that takes states, and the properties of the command that hold their keys.</summary>
internal sealed class KeyedState
{
    private readonly IParameterSymbol _parameter;
    private readonly IPropertySymbol[] _properties;
    private readonly ITypeSymbol[] _keyTypes;

    private KeyedState(ITypeSymbol command, IParameterSymbol parameter, INamedTypeSymbol state)
    {
        (_parameter, State) = (parameter, state);
        FixedKey = parameter.Marks("FixedKeyAttribute").FirstOrDefault()?.ConstructorArguments.FirstOrDefault().Value as string;
        var names = parameter.Marks("KeyedByAttribute").SelectMany(mark => mark.ConstructorArguments).Where(argument => !argument.IsNull)
            .SelectMany(argument => argument.Kind == TypedConstantKind.Array ? argument.Values : ImmutableArray.Create(argument))
            .Select(argument => argument.Value as string).DefaultIfEmpty(Conventions.KeyNameOf(command, parameter));
        _properties = FixedKey is not null ? [] : [.. names.SelectMany(name => Symbols.PropertiesOf(command)
            .Where(each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).OrderBy(each => each.Name != name).Take(1))];
        _keyTypes = parameter.Type is INamedTypeSymbol { Name: "IReadOnlyDictionary", TypeArguments: [var key, _] } ? [key]
            : [.. _properties.Select(property => Plain(property.Type))];
    }

    public INamedTypeSymbol State { get; }

    /// <summary>The text in its <c>[FixedKey]</c>; null if it has none.</summary>
    public string? FixedKey { get; }

    /// <summary>The states of a handler. One of MediatR takes them in its constructor.</summary>
    public static KeyedState[] Of(IMethodSymbol handler, Conventions conventions) =>
    [
        .. from parameter in handler.IsStatic ? handler.Parameters.Skip(1)
               : handler.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters)
           let state = conventions.StateOf(parameter)
           where state is { Name: not "CommandContext" } && Conventions.LookedUpBy(parameter) is null
           select new KeyedState(handler.Parameters[0].Type, parameter, state),
    ];

    /// <summary>Whether an expression that uses a symbol computes its key.</summary>
    public bool IsKeyedBy(ISymbol symbol) => _properties.Contains(symbol, SymbolEqualityComparer.Default)
        || (_parameter.Type.Name == "IReadOnlyDictionary" && SymbolEqualityComparer.Default.Equals(_parameter, symbol));

    /// <summary>Whether its keys have a type; see HasKeysLike in Daybook.Core.</summary>
    public bool HasKeysLike(ITypeSymbol type)
    {
        if (FixedKey is not null)
            return Plain(type) is { SpecialType: not SpecialType.None } or { ContainingNamespace.Name: "System" };
        ITypeSymbol[] parts = type is INamedTypeSymbol { IsTupleType: true } tuple ? [.. tuple.TupleElements.Select(part => part.Type)]
            : [type];
        return parts.Length == _keyTypes.Length && parts.Zip(_keyTypes, (part, declared) => Is(Plain(part), declared)).All(fits => fits);
    }

    /// <summary>False if their keys never have the same text.</summary>
    public bool CanCollideWith(KeyedState other) => CanHold(other) && other.CanHold(this);

    /// <summary>Whether the state has a method for events of a type.</summary>
    public bool Folds(ITypeSymbol type) => Events().Any(folded => Is(type, folded));

    /// <summary>Whether some event has a method in both states.</summary>
    public bool SharesEventsWith(KeyedState other) => Events().Any(other.Folds) || other.Events().Any(Folds);

    private IEnumerable<ITypeSymbol> Events()
    {
        var folds = new FoldSymbols(State);
        return folds.Creates.Concat(folds.Applies).Select(fold => FoldSymbols.EventOf(fold).Type);
    }

    private bool CanHold(KeyedState other) => (_keyTypes, other.FixedKey) switch
    {
        ([], { } text) => FixedKey == text,
        ([{ Name: "Guid" }], { } text) => Guid.TryParse(text, out _),
        ([var type], { } text) when IsInteger(type) => text.TrimStart('-').All(char.IsDigit),
        ([var type], null) when IsInteger(type) => other._keyTypes is [{ Name: not "Guid" }],
        _ => true,
    };

    private static bool IsInteger(ITypeSymbol type) => type.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64;

    private static bool Is(ITypeSymbol type, ITypeSymbol wanted) => Symbols.OwnersOf(type).Contains(wanted, SymbolEqualityComparer.Default);

    private static ITypeSymbol Plain(ITypeSymbol type) => Symbols.UnderlyingOf(type) ?? type;
}
