using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Models;

/// <summary>Writes how a property names an aggregate, and the text of keys that the application has defined.</summary>
/// <param name="findings">Receives the code and the refusals.</param>
/// <param name="trusting">The assembly whose <c>[TrustedKey]</c> counts; null for tags and unique values, which need a proof.</param>
internal sealed class KeyWriter(Findings findings, IAssemblySymbol? trusting)
{
    private const int MaxNesting = 8;
    private const string Cure = "use a string, a Guid, a number, an enum, a date or time, or a tuple or positional record of those";

    /// <summary>The key of a command or event, made of one property or several.</summary>
    public string Of(ITypeSymbol owner, IReadOnlyList<IPropertySymbol> properties) => properties.Count == 1
        ? One(owner, properties[0])
        : $"{Maker}.Joined<{Symbols.CodeOf(owner)}>({string.Join(", ", properties.Select(property => One(owner, property)))})";

    /// <summary>The keys that a list holds.</summary>
    /// <param name="owner">The command or event.</param>
    /// <param name="property">The list.</param>
    /// <param name="key">The type of a key.</param>
    /// <param name="state">What the handler gets for each, as code names it.</param>
    public string List(ITypeSymbol owner, IPropertySymbol property, ITypeSymbol key, string state)
    {
        Examine(property, key);
        var isOptional = property.NullableAnnotation == NullableAnnotation.Annotated ? "true" : "false";
        return $"{Maker}.List<{Symbols.CodeOf(owner)}, {Symbols.CodeOf(key)}, {state}>(\"{property.Name}\", static x => " +
            $"x.@{property.Name}, {isOptional})";
    }

    private const string Maker = "global::Daybook.Generated.ModelKey";

    private string One(ITypeSymbol owner, IPropertySymbol property)
    {
        Examine(property, Symbols.UnderlyingOf(property.Type) ?? property.Type);
        return $"{Maker}.Of<{Symbols.CodeOf(owner)}, {Symbols.CodeOf(property.Type)}>(\"{property.Name}\", static x => x.@{property.Name})";
    }

    private void Examine(ISymbol where, ITypeSymbol type) => Examine(where, type, needsProof: !IsTrusted(type), depth: 0);

    private bool IsTrusted(ITypeSymbol key) => trusting is not null
        && new[] { trusting, key.ContainingAssembly }.OfType<IAssemblySymbol>().SelectMany(each => each.Marks("TrustedKeyAttribute"))
            .Any(mark => SymbolEqualityComparer.Default.Equals(
                (mark.ConstructorArguments[0].Value as ITypeSymbol)?.OriginalDefinition, key.OriginalDefinition));

    private void Examine(ISymbol where, ITypeSymbol type, bool needsProof, int depth)
    {
        var cure = trusting is null || !needsProof ? Cure
            : $"{Cure}, or declare the property's type with [assembly: TrustedKey(typeof(…))] if its text distinguishes its values";
        if (PlainTypes.AreKeys(type))
            return;
        if (type.AllInterfaces.Any(i => i.Name == "IFormattable"))
        {
            if (type.AllInterfaces.Any(i => i is { Name: "IParsable", TypeArguments: [var parsed] }
                && SymbolEqualityComparer.Default.Equals(parsed, type)))
                findings.Write($"model.AddKey<{Symbols.CodeOf(type)}>();");
            else if (!needsProof && !type.IsAbstract)
                findings.Write($"model.AddFormattableKey<{Symbols.CodeOf(type)}>();");
            else
                findings.Refuse(where, $"the key type '{Symbols.NameOf(type)}' does not implement IParsable<TSelf>; {cure}");
            return;
        }
        if (depth < MaxNesting && PartsOf(type) is { Length: > 1 } parts)
        {
            foreach (var (_, part) in parts)
                Examine(where, Symbols.UnderlyingOf(part) ?? part, needsProof, depth + 1);
            var readers = string.Join(", ", parts.Select(part => $"static x => x.@{part.Name}"));
            var members = string.Join(", ", parts.Select(part => $"(\"{part.Name}\", typeof({Symbols.CodeOf(part.Type)}))"));
            findings.Write($"model.AddCompositeKeyWithMembers<{Symbols.CodeOf(type)}>(new[] {{ {members} }}, {readers});");
            return;
        }
        if (depth == MaxNesting || OnlyProperty(type, needsProof) is not { } only)
        {
            findings.Refuse(where, $"the key type '{Symbols.NameOf(type)}' does not consist of plain values; {cure}");
            return;
        }
        Examine(where, Symbols.UnderlyingOf(only.Type) ?? only.Type, needsProof, depth + 1);
        findings.Write($"model.AddKey<{Symbols.CodeOf(type)}, {Symbols.CodeOf(only.Type)}>(\"{only.Name}\", static x => x.@{only.Name});");
    }

    /// <summary>The values of a tuple, or of a positional record that has nothing else: see KeyInspector in Daybook.Core.</summary>
    private static (string Name, ITypeSymbol Type)[] PartsOf(ITypeSymbol type)
    {
        if (type is INamedTypeSymbol { IsTupleType: true, TupleElements.Length: < 8 } tuple)
            return [.. tuple.TupleElements.Select(part => (part.Name, part.Type))];
        var methods = type.GetMembers().OfType<IMethodSymbol>()
            .ToLookup(method => method.IsImplicitlyDeclared || method.Has("CompilerGeneratedAttribute"));
        return !type.IsAbstract && methods[true].FirstOrDefault(method => method.Name == "Deconstruct") is { } all
            && Symbols.FieldsOf(type).Count() <= all.Parameters.Length && !methods[false].Any(method => method.Name == "Equals")
            ? [.. all.Parameters.Select(part => (part.Name, part.Type))]
            : [];
    }

    /// <summary>The only public property of a type. As a proof, the type must have no other state and no Equals of its own.</summary>
    private static IPropertySymbol? OnlyProperty(ITypeSymbol type, bool needsProof)
    {
        if (type.IsAbstract || type.TypeKind is not (TypeKind.Class or TypeKind.Struct) || PlainTypes.IsOfFramework(type))
            return null;
        if (!needsProof)
            return Symbols.PropertiesOf(type).ToArray() is [var property] ? property : null;
        var methods = Symbols.Inherited(type).Where(t => !PlainTypes.IsOfFramework(t)).SelectMany(t => t.GetMembers())
            .OfType<IMethodSymbol>();
        return Symbols.FieldsOf(type).ToArray() is [var field] && Symbols.PropertiesOf(type).ToArray() is [var only]
            && SymbolEqualityComparer.Default.Equals(Symbols.FieldOf(only), field)
            && !methods.Any(method => method is { IsImplicitlyDeclared: false, Parameters.Length: 1 }
                && method.Name.Split('.').Last() == "Equals")
                ? only
                : null;
    }
}
