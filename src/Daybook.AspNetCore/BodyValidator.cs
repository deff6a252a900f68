using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.AspNetCore;

/// <summary>Finds the mistakes in a body that System.Text.Json accepts: missing properties, null in collections that must have none,
/// undefined enum values, numbers that overflow to infinity, and values for properties that cannot be set.</summary>
/// <remarks>It builds no <see cref="JsonDocument"/>, whose pooled arrays can keep 30 times the size of a body on each thread.</remarks>
/// <param name="json">The options with which the body was read.</param>
internal sealed class BodyValidator(JsonSerializerOptions json)
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, Member[]> s_members = [];

    /// <summary>Whether the body has a member that no setter or constructor parameter takes.</summary>
    private bool _hasUnboundMember;

    private StringComparison Names => json.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;

    /// <param name="body">The body.</param>
    /// <param name="type">The type that it was read as.</param>
    /// <param name="value">What was read.</param>
    /// <exception cref="HttpProblemException">400: there is a mistake; the message names the field.</exception>
    public void Validate(ReadOnlyMemory<byte> body, Type type, object value)
    {
        var isWalked = (json.RespectRequiredConstructorParameters || json.RespectNullableAnnotations)
            && json.ReferenceHandler != ReferenceHandler.Preserve; // its objects cannot be read one by one
        if (isWalked)
        {
            var reader = new Utf8JsonReader(body.Span,
                new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = json.MaxDepth });
            reader.Read();
            Check(ref reader, type, null, "$");
        }
        if ((!isWalked || _hasUnboundMember) && BookCatalog.FindLostMember(body.Span, value, json.GetTypeInfo(type)) is { } loss)
            throw JsonBody.Malformed(loss, null);
    }

    /// <summary>Checks the value at a reader, and moves the reader to its last token.</summary>
    private void Check(ref Utf8JsonReader reader, Type type, NullabilityInfo? nullability, string path)
    {
        json.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract);
        switch (contract, reader.TokenType)
        {
            case ({ Kind: JsonTypeInfoKind.Object }, JsonTokenType.StartObject):
                CheckMembers(ref reader, contract, path);
                break;
            case ({ Kind: JsonTypeInfoKind.Enumerable, ElementType: { } element }, JsonTokenType.StartArray):
                for (var index = 0; reader.Read() && reader.TokenType != JsonTokenType.EndArray; index++)
                    CheckElement(ref reader, element, nullability, $"{path}[{index}]");
                break;
            case ({ Kind: JsonTypeInfoKind.Dictionary, KeyType: { } keys, ElementType: { } element }, JsonTokenType.StartObject):
                while (NextMember(ref reader) is { } name)
                {
                    if (keys.IsEnum && Enum.TryParse(keys, name, ignoreCase: true, out var key))
                        CheckScalar(key, json.NumberHandling, $"{path}.{name}");
                    CheckElement(ref reader, element, nullability, $"{path}.{name}");
                }
                break;
        }
        reader.Skip();
    }

    private void CheckMembers(ref Utf8JsonReader reader, JsonTypeInfo declared, string path)
    {
        var owner = new Owner(reader, declared);
        var absent = new List<Member>(s_members.GetValue(DerivedOf(declared, reader), MembersOf));
        for (; NextMember(ref reader) is { } name; reader.Skip())
        {
            var index = absent.FindIndex(member => name.Equals(member.Property.Name, Names));
            _hasUnboundMember |= index < 0;
            if (index < 0)
                continue;
            var (property, _, nullability) = absent[index];
            absent.RemoveAt(index);
            if (IsScalar(property.PropertyType))
                CheckScalar(property.Get?.Invoke(owner.Read()), property.NumberHandling ?? json.NumberHandling, $"{path}.{property.Name}");
            else if (property.CustomConverter is null)
                Check(ref reader, property.PropertyType, nullability, $"{path}.{property.Name}");
        }
        var missing = new List<string>();
        foreach (var (property, needsValue, _) in absent)
        {
            if (needsValue && json.RespectRequiredConstructorParameters && BodyRules.IsUnset(property, owner.Read()))
                missing.Add(property.Name);
        }
        if (missing.Count > 0)
            throw JsonBody.Malformed(JsonProblem.Of(path, $"The body is missing '{string.Join("', '", missing)}'"), $"{path}.{missing[0]}");
    }

    private void CheckElement(ref Utf8JsonReader reader, Type type, NullabilityInfo? collection, string path)
    {
        var nullability = collection?.ElementType ?? collection?.GenericTypeArguments.LastOrDefault(argument => argument.Type == type);
        if (reader.TokenType != JsonTokenType.Null && IsScalar(type))
            CheckScalar(ScalarOf(reader, type), json.NumberHandling, path);
        else if (reader.TokenType != JsonTokenType.Null)
            Check(ref reader, type, nullability, path);
        else if (json.RespectNullableAnnotations && !type.IsValueType && nullability?.ReadState == NullabilityState.NotNull)
            throw Wrong(path, "it must not be null");
        reader.Skip();
    }

    /// <summary>Null where only the number handling of the collection's property makes it readable.</summary>
    private object? ScalarOf(Utf8JsonReader element, Type type) =>
        element.TokenType == JsonTokenType.String && !json.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString)
            && !(Nullable.GetUnderlyingType(type) ?? type).IsEnum ? null : JsonSerializer.Deserialize(ref element, type, json);

    /// <summary>Moves to the value of an object's next member.</summary>
    /// <returns>Its name; null at the end of the object.</returns>
    private static string? NextMember(ref Utf8JsonReader reader)
    {
        if (!reader.Read() || reader.TokenType == JsonTokenType.EndObject)
            return null;
        var name = reader.GetString();
        reader.Read();
        return name;
    }

    private static void CheckScalar(object? value, JsonNumberHandling numbers, string path)
    {
        // An enum prints as a number unless it is a member or a combination of flags. One without members is an integer of its own type.
        if (value is Enum member && Enum.GetNames(member.GetType()).Length > 0 && member.ToString() is [>= '0' and <= '9' or '-', ..] text
            && !(text == "0" && member.GetType().IsDefined(typeof(FlagsAttribute))))
            throw Wrong(path, $"{text} is not one of the defined values");
        if (((value is double number && !double.IsFinite(number)) || (value is float single && !float.IsFinite(single)))
            && !numbers.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals))
            throw Wrong(path, "the number must be finite");
    }

    /// <summary>Whether a type has values that System.Text.Json reads although they are not valid.</summary>
    public static bool IsScalar(Type declared) =>
        (Nullable.GetUnderlyingType(declared) ?? declared) is var type && (type.IsEnum || type == typeof(double) || type == typeof(float));

    private JsonTypeInfo DerivedOf(JsonTypeInfo contract, Utf8JsonReader value)
    {
        for (; contract.PolymorphismOptions is { } options && NextMember(ref value) is { } name; value.Skip())
        {
            if (name == options.TypeDiscriminatorPropertyName && JsonElement.ParseValue(ref value).ToString() is var given
                && options.DerivedTypes.FirstOrDefault(derived => $"{derived.TypeDiscriminator}" == given).DerivedType is { } type)
                return json.GetTypeInfo(type);
        }
        return contract;
    }

    private static Member[] MembersOf(JsonTypeInfo contract)
    {
        var annotations = new NullabilityInfoContext();
        return
        [
            .. from property in contract.Properties
               where !property.IsExtensionData && (property.Set is not null || property.AssociatedParameter is not null)
               select new Member(property, BodyRules.NeedsValue(contract, property), property.AttributeProvider switch
               {
                   PropertyInfo declared => annotations.Create(declared),
                   FieldInfo declared => annotations.Create(declared),
                   _ => null,
               }),
        ];
    }

    private static HttpProblemException Wrong(string path, string problem) => JsonBody.Malformed(JsonProblem.Of(path, problem), path);

    private sealed record Member(JsonPropertyInfo Property, bool NeedsValue, NullabilityInfo? Nullability);

    /// <summary>An object in the body, which is deserialized only if a check needs its values.</summary>
    private ref struct Owner(Utf8JsonReader start, JsonTypeInfo contract)
    {
        private Utf8JsonReader _start = start;
        private object? _value;

        public object Read() => _value ??= JsonSerializer.Deserialize(ref _start, contract)!;
    }
}
