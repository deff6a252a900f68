using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.AspNetCore;

/// <summary>
/// Makes the OpenAPI document list the properties that <see cref="BodyValidator"/> requires, without a reference to the package that
/// writes it. That package reads contracts through a wrapper around the application's resolvers. This resolver acts only behind such a
/// wrapper, so the application's own endpoints read the same types as before.
/// </summary>
internal sealed class DescribedBodies(JsonSerializerOptions application) : IJsonTypeInfoResolver
{
    private readonly ConcurrentQueue<(Type Body, JsonSerializerOptions Json)> _bodies = new();

    /// <summary>Adds a body, with all types in it.</summary>
    public static void Add(JsonSerializerOptions application, Type body, JsonSerializerOptions json)
    {
        var described = application.TypeInfoResolverChain.OfType<DescribedBodies>().FirstOrDefault();
        if (described is null && !application.IsReadOnly)
            application.TypeInfoResolverChain.Insert(0, described = new DescribedBodies(application));
        described?._bodies.Enqueue((body, json));
    }

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        if (options.TypeInfoResolverChain.Contains(this) || ContractOf(type) is not { Kind: JsonTypeInfoKind.Object } read)
            return null;
        var described = application.TypeInfoResolverChain.Where(resolver => resolver != this)
            .Select(resolver => resolver.GetTypeInfo(type, options)).FirstOrDefault(contract => contract is not null);
        var needed = read.Properties.Where(property => BodyRules.NeedsValue(read, property)).ToArray();
        var sample = needed.Length > 0 ? SampleOf(read) : null;
        var required = needed.Where(property => sample is null || BodyRules.IsUnset(property, sample)).Select(property => property.Name)
            .ToHashSet();
        foreach (var property in described?.Properties ?? [])
            property.IsRequired |= required.Contains(property.Name);
        return described;
    }

    /// <summary>How the gateway reads a type; null if it is in no body.</summary>
    private JsonTypeInfo? ContractOf(Type wanted)
    {
        var (open, seen) = (new Stack<(Type, JsonSerializerOptions)>(_bodies), new HashSet<Type>());
        while (open.TryPop(out var next))
        {
            var (type, json) = (Nullable.GetUnderlyingType(next.Item1) ?? next.Item1, next.Item2);
            if (!seen.Add(type) || !json.TryGetTypeInfo(type, out var contract))
                continue;
            if (type == wanted)
                return contract;
            var derived = contract.PolymorphismOptions?.DerivedTypes.Select(each => each.DerivedType) ?? [];
            var members = contract.Properties.Where(property => property.Set is not null || property.AssociatedParameter is not null);
            var types = members.Select(property => property.PropertyType).Concat(derived).Append(contract.ElementType);
            foreach (var inner in types.OfType<Type>())
                open.Push((inner, json));
        }
        return null;
    }

    /// <summary>An object that shows the initializers of a type; null if its constructor rejects default arguments.</summary>
    private static object? SampleOf(JsonTypeInfo contract)
    {
        try
        {
            return contract.CreateObject?.Invoke() ?? (contract.ConstructorAttributeProvider is ConstructorInfo constructor
                ? constructor.Invoke(new object?[constructor.GetParameters().Length])
                : null);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
