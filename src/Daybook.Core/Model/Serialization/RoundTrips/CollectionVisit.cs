using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>Visits collections and dictionaries.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CollectionVisit
{
    public static void Run(RoundTripVisit visit, JsonTypeInfo info, JsonSerializerOptions options, string where)
    {
        var type = info.Type;
        if (!KnownTypes.IsImmutableList(type))
            visit.MayChange();
        if (KnownTypes.IsReversed(type))
            visit.Lose($"'{where}' is a '{type.Name}', which JSON reads back in the opposite order; use a list.");
        if (info.Kind == JsonTypeInfoKind.Dictionary)
            Key(visit, info, options, where);
        var own = new OwnCollection(info);
        if (!IsReadable(info, own))
            visit.Lose($"'{where}' is a '{type}', which JSON can write but not read back; {CureOf(type)}.");
        else if (own.Fields.Length > 0)
            CheckOwn(visit, own, $"'{where}' is the collection '{type}'");
        if (info.ElementType is { } element)
            visit.Value(element, where);
    }

    private static string CureOf(Type type) => KnownTypes.IsOfFramework(type) ? "use an immutable or plain collection"
        : "give it a public parameterless constructor and implement ICollection<T>, or mark it with a [JsonConverter]";

    private static void CheckOwn(RoundTripVisit visit, OwnCollection own, string what)
    {
        if (own.Lost() is { } field)
            visit.Lose($"{what}, of which JSON stores the elements but not '{StoredMembers.NameOf(field)}'; move that member out of the " +
                "collection, mark it with [JsonIgnore] if it need not be stored, or mark the collection with a [JsonConverter].");
        else if (own.Reorders())
            visit.Lose($"{what}, which JSON reads back in another order; make Add append, or mark the collection with a [JsonConverter].");
    }

    private static void Key(RoundTripVisit visit, JsonTypeInfo info, JsonSerializerOptions options, string where)
    {
        if (info.KeyType is not { } key)
            return;
        var converter = options.GetTypeInfo(key).Converter.GetType();
        if (converter.Assembly == typeof(JsonSerializer).Assembly && !KnownTypes.CanBeKey(key))
            visit.CannotWrite($"'{where}' is a dictionary with keys of type '{key}', which JSON cannot store as names; use a list of " +
                "records, or string keys.");
    }

    private static bool IsReadable(JsonTypeInfo info, OwnCollection own)
    {
        if (!KnownTypes.IsOfFramework(info.Type) && info.CreateObject is not null && own.Fields.Length == 0)
            return true;
        try
        {
            JsonSerializer.Deserialize(info.Kind == JsonTypeInfoKind.Dictionary ? "{}"u8 : "[]"u8, info);
            return true;
        }
        catch (NotSupportedException)
        {
            return false;
        }
    }
}
