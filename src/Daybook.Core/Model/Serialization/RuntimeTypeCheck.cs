using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the losses that the declared types do not show: a member holds a derived type from another assembly, or an <c>object</c> holds a
/// value with fields. It visits only the members in which that can happen, so sealed types cost one lookup. Safe for many threads.
/// </summary>
/// <param name="options">How values are written.</param>
internal sealed class RuntimeTypeCheck(JsonSerializerOptions options)
{
    private const int MaxDepth = 64; // as JSON's
    private readonly ConcurrentDictionary<Type, Visit?> _visits = new();

    /// <summary>Call it after the value was written, which rules out cycles and getters that throw.</summary>
    /// <returns>The member and the remedy; null if nothing is lost.</returns>
    public string? Loss(object value, Type declared) => Loss(value, declared, null, 0);

    private string? Loss(object? value, Type declared, JsonPropertyInfo? holder, int depth)
    {
        if (value is null || depth > MaxDepth || VisitOf(declared) is not { } visit)
            return null;
        var (contract, actual) = (visit.Contract, value.GetType());
        if (actual != contract.Type && (contract.Type == typeof(object) || contract.PolymorphismOptions is not null))
            return Loss(value, actual, holder, depth + 1);
        // A proxy, as an ORM or a mocking library makes it, adds no data.
        if (actual != contract.Type && contract.Kind == JsonTypeInfoKind.Object && !actual.Assembly.IsDynamic)
            return $"{Where(holder)} is a '{actual}', but would be stored as a '{contract.Type}'. Mark '{contract.Type.Name}' with " +
                "[JsonDerivedType] for it, or declare the member with its exact type.";
        if (visit.Field is { } field)
            return $"{Where(holder)} is a '{actual}', and JSON does not store its field '{field}'. Use a record with properties.";
        return PartLoss(value, visit, holder, depth + 1);
    }

    private string? PartLoss(object value, Visit visit, JsonPropertyInfo? holder, int depth)
    {
        foreach (var member in visit.Members)
        {
            if (Loss(member.Get!(value), member.PropertyType, member, depth) is { } loss)
                return loss;
        }
        var items = visit.Contract.Kind == JsonTypeInfoKind.Dictionary ? (value as IDictionary)?.Values : value as IEnumerable;
        if (items is null || visit.Contract.ElementType is not { } type)
            return null;
        foreach (var item in items)
        {
            if (Loss(item, type, holder, depth) is { } loss)
                return loss;
        }
        return null;
    }

    private static string Where(JsonPropertyInfo? holder) => holder is null ? "The value"
        : $"A value in '{holder.DeclaringType.Name}.{holder.ClrName()}'";

    private Visit? VisitOf(Type type) => _visits.TryGetValue(type, out var visit) ? visit : _visits[type] = Plan(type);

    private Visit? Plan(Type type) => MayLose(type, []) && ContractOf(type) is { } contract
        ? new(contract, [.. MembersOf(contract).Where(member => MayLose(member.PropertyType, []))], FieldOf(contract))
        : null;

    private bool MayLose(Type type, HashSet<Type> seen)
    {
        if (!seen.Add(type) || ContractOf(type) is not { } contract)
            return false;
        if (contract.Kind == JsonTypeInfoKind.None)
            return type == typeof(object) && contract.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly;
        if (contract.Kind != JsonTypeInfoKind.Object)
            return contract.ElementType is { } element && MayLose(element, seen);
        return (contract.PolymorphismOptions is null && !contract.Type.IsSealed) || FieldOf(contract) is not null
            || MembersOf(contract).Any(member => MayLose(member.PropertyType, seen))
            || contract.PolymorphismOptions?.DerivedTypes.Any(derived => MayLose(derived.DerivedType, seen)) == true;
    }

    /// <summary>A computed property is not read back, and what a converter writes is up to the application.</summary>
    private static IEnumerable<JsonPropertyInfo> MembersOf(JsonTypeInfo contract) => contract.Kind != JsonTypeInfoKind.Object ? []
        : contract.Properties.Where(member => member is { Get: not null, CustomConverter: null, IsExtensionData: false }
            && contract.Reads(member));

    private static string? FieldOf(JsonTypeInfo contract) =>
        TypeReflection.IsSupported && contract.Kind == JsonTypeInfoKind.Object ? UnwrittenField(contract) : null;

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static string? UnwrittenField(JsonTypeInfo contract) => contract.Type.GetFields(BindingFlags.Public | BindingFlags.Instance)
        .FirstOrDefault(field => !field.IsDefined(typeof(JsonIgnoreAttribute)) && !contract.Properties.Any(
            member => member.ClrName().Equals(field.Name.Trim('_'), StringComparison.OrdinalIgnoreCase)))?.Name;

    private JsonTypeInfo? ContractOf(Type type) => options.ContractOf(Nullable.GetUnderlyingType(type) ?? type);

    /// <summary>What to look at in the values of one type.</summary>
    /// <param name="Contract">How they are written.</param>
    /// <param name="Members">The members that may lose something.</param>
    /// <param name="Field">A public field that is not written; null for none.</param>
    private sealed record Visit(JsonTypeInfo Contract, JsonPropertyInfo[] Members, string? Field);
}
