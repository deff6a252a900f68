using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Makes JSON restore an encapsulated class: private setters and fields, get-only properties, and no usable constructor.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Kept)]
internal static class PrivateMembers
{
    private const string Kept = "What the source generator writes keeps all members of the states of a trimmed program.";
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>The fields that the application declares in a type and its bases.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null || type.IsEnum || KnownTypes.IsOfFramework(type) ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    /// <summary>A modifier of contracts.</summary>
    public static void Restore(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Object || KnownTypes.IsOfFramework(contract.Type))
            return;
        var passed = (contract.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters();
        var isUsable = passed?.All(parameter => contract.Properties.Any(member => Passes(parameter, member))) == true;
        var isReplaced = contract is { CreateObject: null, Type.IsAbstract: false } && (!isUsable || MayQueueEvents(contract))
            && TryReplaceConstructor(contract);
        var restored = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var member in contract.Properties.Where(member => member.Get is not null))
        {
            var isPassed = !isReplaced && passed?.Any(parameter => Passes(parameter, member)) == true;
            if (!isPassed && (member.Set is null || isReplaced) && member.AttributeProvider is PropertyInfo property)
                member.Set = SetterOf(property);
            if ((isPassed || member.Set is not null) && !HasCode(member))
                restored.Add(member.ClrName().Trim('_'));
            else if (member.Set is not null)
                member.Order = -1; // what its setter changes is overwritten by the other members
        }
        if (TypeReflection.IsSupported)
            AddFields(contract, restored);
    }

    /// <summary>The property that the compiler has made a field for; null for other fields.</summary>
    public static PropertyInfo? PropertyOf(FieldInfo field) =>
        field.Name.StartsWith('<') ? field.DeclaringType!.GetProperty(field.Name[1..].Split('>')[0], Declared) : null;

    public static FieldInfo? BackingOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Declared);

    /// <summary>The public constructor of a class with a queue of pending events usually adds the opening event to it.</summary>
    private static bool MayQueueEvents(JsonTypeInfo contract) => TypeReflection.IsSupported && QueuedEvents.HasIgnoredQueue(contract.Type)
        && contract.ConstructorAttributeProvider?.IsDefined(typeof(JsonConstructorAttribute), inherit: false) != true;

    /// <summary>Such a property may not give back what it was given, so its field is stored too.</summary>
    private static bool HasCode(JsonPropertyInfo member) => member.AttributeProvider is PropertyInfo property
        && !property.GetAccessors(nonPublic: true).All(accessor => accessor.IsDefined(typeof(CompilerGeneratedAttribute)));

    private static bool Passes(ParameterInfo parameter, JsonPropertyInfo member) =>
        parameter.ParameterType == member.PropertyType && member.ClrName().Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);

    /// <summary>Without a constructor no initializer runs, so every member must be stored.</summary>
    private static bool TryReplaceConstructor(JsonTypeInfo contract)
    {
        if (contract.Type.GetConstructor(Declared, Type.EmptyTypes) is { } empty)
            contract.CreateObject = () => empty.Invoke(null);
        else if (!FieldsOf(contract.Type).Any(field => field.IsDefined(typeof(JsonIgnoreAttribute))) && !contract.Properties.Any(member =>
            member is { Get: null, AttributeProvider: PropertyInfo ignored } && BackingOf(ignored) is not null))
            contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(contract.Type);
        return contract.CreateObject is not null;
    }

    private static Action<object, object?>? SetterOf(PropertyInfo property) =>
        BackingOf(property) is { } field ? field.SetValue : property.SetMethod is null ? null : property.SetValue;

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static void AddFields(JsonTypeInfo contract, HashSet<string> restored)
    {
        var hasFields = false;
        foreach (var field in FieldsOf(contract.Type))
        {
            if (StoredMembers.IsLeftOutOnPurpose(field) || !restored.Add(StoredMembers.NameOf(field)))
                continue;
            var member = contract.CreateJsonPropertyInfo(field.FieldType, $"_{StoredMembers.NameOf(field)}");
            (member.Get, member.Set) = (field.GetValue, field.SetValue);
            contract.Properties.Add(member);
            hasFields = true;
        }
        // A computed property may fill a cache in such a field, so it is written after them.
        foreach (var computed in contract.Properties.Where(member => hasFields && !contract.Reads(member)))
            computed.Order = int.MaxValue;
    }
}
