using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>The default contracts, except for generic types that expand without end, on which System.Text.Json would overflow the stack.
/// So a walk over the stored members of a type ends if it visits each contract once.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class BoundedContracts : DefaultJsonTypeInfoResolver
{
    public override JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options) => WalkBudget.IsOversized(type)
        ? throw new NotSupportedException($"The type arguments of '{type.Name}' grow without end, as when Box<T> has a property of " +
            "type Box<List<T>>. Mark that property with [JsonIgnore], or make it a method.")
        : base.GetTypeInfo(type, options);
}
