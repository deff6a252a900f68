using Microsoft.CodeAnalysis;

namespace Daybook.Repository.Tests;

/// <summary>Finds changes that keep a member's signature, and so pass ApiCompat, but break the programs that use it.</summary>
internal static class SourceBreaks
{
    public static IEnumerable<string> Between(IAssemblySymbol released, Compilation current) =>
        from old in VisibleIn(released.GlobalNamespace)
        from now in DocumentationCommentId.GetSymbolsForDeclarationId(old.GetDocumentationCommentId()!, current).Take(1)
        from change in Changes(old, now)
        select $"{old.ToDisplayString()}: {change}";

    private static IEnumerable<ISymbol> VisibleIn(INamespaceOrTypeSymbol container) => container.GetMembers()
        .Where(member => member is INamespaceSymbol || member.DeclaredAccessibility
            is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal)
        .SelectMany(member => member is INamespaceOrTypeSymbol inner ? VisibleIn(inner).Prepend(member) : [member]);

    private static IEnumerable<string> Changes(ISymbol old, ISymbol now) => (old, now) switch
    {
        _ when old.IsStatic != now.IsStatic && old is not INamespaceOrTypeSymbol => ["'static' has changed"],
        (IFieldSymbol a, IFieldSymbol b) when a.IsConst && !Equals(a.ConstantValue, b.ConstantValue) => ["the constant has changed"],
        (INamedTypeSymbol a, INamedTypeSymbol b) => RequiredOf(b).Except(RequiredOf(a)).Select(name => $"{name} is now required"),
        (IMethodSymbol a, IMethodSymbol b) => Changes(a, b),
        _ => [],
    };

    private static IEnumerable<string> Changes(IMethodSymbol old, IMethodSymbol now)
    {
        if (old.IsExtensionMethod && !now.IsExtensionMethod)
            yield return "it is no longer an extension method";
        if (old.IsInitOnly != now.IsInitOnly)
            yield return "'init' has changed";
        foreach (var (a, b) in old.Parameters.Zip(now.Parameters))
        {
            if (a.IsOptional && !b.IsOptional)
                yield return $"'{a.Name}' is no longer optional";
            if (a.IsParams && !b.IsParams)
                yield return $"'{a.Name}' is no longer params";
            if (a.RefKind != b.RefKind)
                yield return $"'{a.Name}' is passed differently";
        }
    }

    /// <summary>Members that callers must set, and base interfaces that implementations must implement.</summary>
    private static IEnumerable<string> RequiredOf(INamedTypeSymbol type) => type.TypeKind == TypeKind.Interface
        ? type.AllInterfaces.Where(parent => parent.GetMembers().Any(member => IsUnimplemented(member, type)))
            .Select(parent => parent.Name)
        : type.GetMembers().Where(member => member is IPropertySymbol { IsRequired: true } or IFieldSymbol { IsRequired: true })
            .Select(member => member.Name);

    private static bool IsUnimplemented(ISymbol member, INamedTypeSymbol type) =>
        member.IsAbstract && type.FindImplementationForInterfaceMember(member) is null;
}
