using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>A member that a lambda reads, and the JSON property of the same name.</summary>
/// <param name="Used">The member in the lambda.</param>
/// <param name="Owner">The contract of the type that is serialized there.</param>
/// <param name="Property">The property in that contract.</param>
internal sealed record MemberJson(MemberInfo Used, JsonTypeInfo Owner, JsonPropertyInfo Property)
{
    private MemberInfo Written => (MemberInfo)Property.AttributeProvider!;

    private JsonIgnoreCondition? Ignored => Written.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition;

    /// <summary>Whether a default value other than null is left out.</summary>
    public bool OmitsDefault => Property.PropertyType.IsValueType && Nullable.GetUnderlyingType(Property.PropertyType) is null
        && (Ignored ?? Owner.Options.DefaultIgnoreCondition) == JsonIgnoreCondition.WhenWritingDefault;

    /// <summary>Whether the stored JSON holds what the member returned when the document was written.</summary>
    public bool IsWritten => IsAlwaysWritten && IsSameMember
        && (Owner.PolymorphismOptions?.DerivedTypes ?? []).All(derived => IsWrittenAlikeBy(derived.DerivedType));

    private bool IsAlwaysWritten => !Property.IsExtensionData && !KnownOptions.LeaveOut(Owner.Options, Property)
        && (Ignored is { } condition ? condition != JsonIgnoreCondition.WhenWriting : Property.ShouldSerialize is null);

    /// <summary>Whether it is proved or declared that the member returns the same when the document is read.</summary>
    public bool IsStable => TypeReflection.IsSupported
        ? StableGetter.Is(Written)
        : Written is not PropertyInfo { GetMethod: { } getter } || getter.IsDefined(typeof(CompilerGeneratedAttribute))
            || Attribute.IsDefined(Written, typeof(DerivedValueAttribute));

    /// <summary>Whether reading a document puts the value from the JSON into the member, and no code can replace it.</summary>
    public bool IsAssignedPlainly => Property is { AssociatedParameter: null or { IsMemberInitializer: true }, Set: not null }
        && (Property.ObjectCreationHandling ?? Owner.PreferredPropertyObjectCreationHandling
            ?? Owner.Options.PreferredObjectCreationHandling) == JsonObjectCreationHandling.Replace
        && (Written as PropertyInfo)?.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) != false;

    /// <summary>After a cast to a base type or an interface, the same name may mean a hidden or explicitly implemented member.</summary>
    private bool IsSameMember
    {
        get
        {
            if (Used.DeclaringType == Written.DeclaringType)
                return true;
            if (Used is not PropertyInfo { GetMethod: { } used } || Written is not PropertyInfo { GetMethod: { } written })
                return false;
            if (used.DeclaringType is not { IsInterface: true } contract || Owner.Type.IsInterface)
                return used.GetBaseDefinition().DeclaringType == written.GetBaseDefinition().DeclaringType;
            return TypeReflection.IsSupported
                && Owner.Type.GetInterfaceMap(contract).TargetMethods.Any(written.HasSameMetadataDefinitionAs);
        }
    }

    /// <summary>Returns null if the type has no serialized member of that name.</summary>
    public static MemberJson? Find(MemberInfo used, JsonTypeInfo owner) =>
        owner.Properties.FirstOrDefault(info => info.Get is not null && (info.AttributeProvider as MemberInfo)?.Name == used.Name)
            is { } property ? new MemberJson(used, owner, property) : null;

    /// <summary>Returns null for null, and for an object that lacks the member.</summary>
    public object? ValueIn(object? owner) => !Used.DeclaringType!.IsInstanceOfType(owner) ? null
        : Used is PropertyInfo property ? property.GetValue(owner, BindingFlags.DoNotWrapExceptions, null, null, null)
        : ((FieldInfo)Used).GetValue(owner);

    /// <summary>The member of an object whose JSON has only this value; null if that cannot be read.</summary>
    public object? ReadWith(JsonElement value)
    {
        try
        {
            return ValueIn(JsonSerializer.Deserialize($"{{\"{JsonEncodedText.Encode(Property.Name)}\":{value.GetRawText()}}}", Owner));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>An override does not inherit the attributes of its base.</summary>
    private bool IsWrittenAlikeBy(Type derived) => Find(Used, Owner.Options.GetTypeInfo(derived)) is { IsAlwaysWritten: true } other
        && other.Property.Name == Property.Name && other.Property.CustomConverter?.GetType() == Property.CustomConverter?.GetType()
        && !other.OmitsDefault;
}
