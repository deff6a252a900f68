using System.Buffers;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>What the contracts of System.Text.Json say about types and their members.</summary>
internal static class JsonContracts
{
    /// <summary>How a type is serialized; null if it cannot be, which is reported elsewhere.</summary>
    public static JsonTypeInfo? ContractOf(this JsonSerializerOptions options, Type type)
    {
        try
        {
            return options.GetTypeInfo(type);
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Writes a value by the contract of its declared type. Other serializers than JSON's go by the value alone.</summary>
    public static void SerializeAs(this IEventSerializer serializer, object value, Type declared, IBufferWriter<byte> destination)
    {
        if (serializer is JsonEventSerializer json)
            json.Serialize(value, declared, destination);
        else
            serializer.Serialize(value, destination);
    }

    /// <summary>The name of a member in the source code, if that is known.</summary>
    public static string ClrName(this JsonPropertyInfo member) => (member.AttributeProvider as MemberInfo)?.Name ?? member.Name;

    /// <summary>Whether deserializing adds to the value that a member has, instead of replacing it.</summary>
    public static bool Populates(this JsonTypeInfo contract, JsonPropertyInfo member) =>
        (member.ObjectCreationHandling ?? contract.PreferredPropertyObjectCreationHandling) == JsonObjectCreationHandling.Populate;

    /// <summary>Whether a member is deserialized, as opposed to computed.</summary>
    public static bool Reads(this JsonTypeInfo contract, JsonPropertyInfo member) =>
        member.Set is not null || member.AssociatedParameter is not null || contract.Populates(member);
}
