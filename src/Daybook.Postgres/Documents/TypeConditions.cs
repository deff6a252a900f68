using System.Globalization;
using System.Text.Json;

namespace Daybook.Postgres.Documents;

/// <summary>Writes the SQL that tells whether an object in a document has a derived type.</summary>
internal static class TypeConditions
{
    /// <param name="path">The JSON names that lead to the object.</param>
    /// <param name="declared">The type that it is written as.</param>
    /// <param name="derived">The type that it is cast to.</param>
    /// <param name="json">How documents are written.</param>
    /// <returns>Null unless type discriminators tell.</returns>
    internal static string? Of(IEnumerable<string> path, Type declared, Type derived, JsonSerializerOptions json)
    {
        if (!json.TryGetTypeInfo(declared, out var contract) || contract.PolymorphismOptions is not { } types)
            return null;
        var names = types.DerivedTypes.Where(each => derived.IsAssignableFrom(each.DerivedType))
            .Select(each => each.TypeDiscriminator is { } name ? Convert.ToString(name, CultureInfo.InvariantCulture) : null).ToList();
        var discriminator = DocumentProperty.PathOf([.. path, types.TypeDiscriminatorPropertyName]);
        return names.Count == 0 || names.Contains(null) ? null : $"document #>> {discriminator} = any({DocumentProperty.PathOf(names!)})";
    }
}
