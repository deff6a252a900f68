using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.AspNetCore;

/// <summary>Finds the mistakes in a body that System.Text.Json accepts: missing properties, null in collections that must have none,
/// undefined enum values, numbers that overflow to infinity, and values for properties that cannot be set.</summary>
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
            using var document = JsonDocument.Parse(body.Span.StartsWith(Encoding.UTF8.Preamble) ? body[3..] : body,
                new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = json.MaxDepth });
            Check(document.RootElement, type, null, "$");
        }
        if ((!isWalked || _hasUnboundMember) && BookCatalog.FindLostMember(body.Span, value, json.GetTypeInfo(type)) is { } loss)
            throw JsonBody.Malformed(loss, null);
    }

    private void Check(JsonElement value, Type type, NullabilityInfo? nullability, string path)
    {
        if (!json.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract))
            return;
        switch (contract.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                CheckMembers(value, contract, path);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                foreach (var (index, element) in value.EnumerateArray().Index())
                    CheckElement(element, contract.ElementType!, nullability, $"{path}[{index}]");
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                foreach (var entry in value.EnumerateObject())
                {
                    if (contract.KeyType!.IsEnum && Enum.TryParse(contract.KeyType, entry.Name, ignoreCase: true, out var key))
                        CheckScalar(key, json.NumberHandling, $"{path}.{entry.Name}");
                    CheckElement(entry.Value, contract.ElementType!, nullability, $"{path}.{entry.Name}");
                }
                break;
        }
    }

    private void CheckMembers(JsonElement value, JsonTypeInfo declared, string path)
    {
        object? owner = null;
        var (missing, bound) = (new List<string>(), 0);
        foreach (var (property, needsValue, nullability) in s_members.GetValue(DerivedOf(declared, value), MembersOf))
        {
            var given = value.EnumerateObject().FirstOrDefault(member => member.Name.Equals(property.Name, Names)).Value;
            if (given.ValueKind == JsonValueKind.Undefined)
            {
                if (needsValue && json.RespectRequiredConstructorParameters && BodyRules.IsUnset(property, Owner()))
                    missing.Add(property.Name);
                continue;
            }
            bound++;
            if (IsScalar(property.PropertyType))
                CheckScalar(property.Get?.Invoke(Owner()), property.NumberHandling ?? json.NumberHandling, $"{path}.{property.Name}");
            else if (property.CustomConverter is null)
                Check(given, property.PropertyType, nullability, $"{path}.{property.Name}");
        }
        _hasUnboundMember |= bound < value.GetPropertyCount();
        if (missing.Count > 0)
            throw JsonBody.Malformed(JsonProblem.Of(path, $"The body is missing '{string.Join("', '", missing)}'"), $"{path}.{missing[0]}");

        object Owner() => owner ??= value.Deserialize(declared)!;
    }

    private void CheckElement(JsonElement element, Type type, NullabilityInfo? collection, string path)
    {
        var nullability = collection?.ElementType ?? collection?.GenericTypeArguments.LastOrDefault(argument => argument.Type == type);
        if (element.ValueKind != JsonValueKind.Null && IsScalar(type))
            CheckScalar(ScalarOf(element, type), json.NumberHandling, path);
        else if (element.ValueKind != JsonValueKind.Null)
            Check(element, type, nullability, path);
        else if (json.RespectNullableAnnotations && !type.IsValueType && nullability?.ReadState == NullabilityState.NotNull)
            throw Wrong(path, "it must not be null");
    }

    /// <summary>Null where only the number handling of the collection's property makes it readable.</summary>
    private object? ScalarOf(JsonElement element, Type type) =>
        element.ValueKind == JsonValueKind.String && !json.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString)
            && !(Nullable.GetUnderlyingType(type) ?? type).IsEnum ? null : element.Deserialize(type, json);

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

    private static bool IsScalar(Type declared) =>
        (Nullable.GetUnderlyingType(declared) ?? declared) is var type && (type.IsEnum || type == typeof(double) || type == typeof(float));

    private JsonTypeInfo DerivedOf(JsonTypeInfo contract, JsonElement value) =>
        contract.PolymorphismOptions is { } options && value.TryGetProperty(options.TypeDiscriminatorPropertyName, out var name)
        && options.DerivedTypes.FirstOrDefault(derived => $"{derived.TypeDiscriminator}" == name.ToString()).DerivedType is { } type
            ? json.GetTypeInfo(type)
            : contract;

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
}
