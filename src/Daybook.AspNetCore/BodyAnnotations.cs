using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Validation;

namespace Daybook.AspNetCore;

/// <summary>
/// Checks the data annotations of one body, in an application that has called <c>AddValidation</c>. ASP.NET Core cannot do that, because
/// its source generator knows only the parameters of methods such as <c>MapPost</c>.
/// </summary>
internal sealed class BodyAnnotations(JsonSerializerOptions json, IServiceProvider services)
{
    // Weak, so that the types of a plugin can leave memory.
    private static readonly ConditionalWeakTable<JsonTypeInfo, Rules> s_rules = [];

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);

    public static bool AreOn(IServiceProvider application) => application.GetServices<IConfigureOptions<ValidationOptions>>().Any();

    /// <param name="context">The request.</param>
    /// <param name="body">Its body.</param>
    /// <param name="json">The options that it was read with.</param>
    /// <param name="isCommand">Whether it is the command, so that the retry of a recorded one can be recognized by it.</param>
    /// <exception cref="HttpProblemException">400, with the first member that is not valid.</exception>
    public static void Check(HttpContext context, object body, JsonSerializerOptions json, bool isCommand)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<IDisableValidationMetadata>() is not null
            || new BodyAnnotations(json, context.RequestServices).Find(body) is not { } failure)
            return;
        var path = $"${failure.Path}";
        var message = (failure.Result.ErrorMessage ?? "It is not valid").TrimEnd('.');
        throw new HttpProblemException(StatusCodes.Status400BadRequest, "Invalid body", JsonProblem.Of(path, message), path)
        {
            IsAboutJson = isCommand,
        };
    }

    private Failure? Find(object? value)
    {
        if (value is null or IConvertible or byte[] || !_seen.Add(value) || !json.TryGetTypeInfo(value.GetType(), out var contract))
            return null;
        var rules = s_rules.GetValue(contract, static contract => new(contract));
        return rules.IsSkipped ? null : InItems(value, contract.Kind) ?? InMembers(value, rules) ?? InWhole(value, rules);
    }

    private Failure? InItems(object value, JsonTypeInfoKind kind) => (kind, value) switch
    {
        (JsonTypeInfoKind.Dictionary, IDictionary entries) => entries.Keys.Cast<object>()
            .Select(key => Find(entries[key])?.In($".{key}")).FirstOrDefault(failure => failure is not null),
        (JsonTypeInfoKind.Enumerable, IEnumerable items) => items.Cast<object?>()
            .Select((item, index) => Find(item)?.In($"[{index}]")).FirstOrDefault(failure => failure is not null),
        _ => null,
    };

    private Failure? InMembers(object owner, Rules rules)
    {
        foreach (var member in rules.Members)
        {
            var value = member.Property.Get!(owner);
            var context = new ValidationContext(owner, member.DisplayName, services, null) { MemberName = member.Name };
            if ((FirstOf(member.Attributes, value, context) is { } result ? new Failure("", result) : Find(value)) is { } failure)
                return failure.In($".{member.Property.Name}");
        }
        return null;
    }

    private Failure? InWhole(object value, Rules rules)
    {
        var context = new ValidationContext(value, value.GetType().Name, services, null);
        if ((FirstOf(rules.Attributes, value, context)
            ?? (value as IValidatableObject)?.Validate(context).FirstOrDefault(each => each != ValidationResult.Success)) is not { } result)
            return null;
        return new(Array.Find(rules.Members, each => result.MemberNames.Contains(each.Name)) is { } member
            ? $".{member.Property.Name}"
            : "", result);
    }

    private static ValidationResult? FirstOf(Attribute[] attributes, object? value, ValidationContext context) =>
        attributes.OfType<ValidationAttribute>().OrderBy(attribute => attribute is not RequiredAttribute)
            .Select(attribute => attribute.GetValidationResult(value, context)).FirstOrDefault(result => result is not null);

    /// <summary>By name, because the attribute is experimental.</summary>
    private static bool Skips(Attribute[] attributes) => Array.Exists(attributes, each => each.GetType().Name == "SkipValidationAttribute");

    private static IEnumerable<Attribute> AttributesOf(ICustomAttributeProvider? provider) => provider is MemberInfo member
        ? Attribute.GetCustomAttributes(member, inherit: true)
        : provider?.GetCustomAttributes(inherit: true).OfType<Attribute>() ?? [];

    private sealed record Failure(string Path, ValidationResult Result)
    {
        public Failure In(string outer) => this with { Path = outer + Path };
    }

    private sealed class Rules(JsonTypeInfo contract)
    {
        public Attribute[] Attributes { get; } = [.. AttributesOf(contract.Type)];

        public bool IsSkipped => Skips(Attributes);

        /// <summary>A computed member is not part of the body, so it counts only if it has rules.</summary>
        public Member[] Members { get; } =
        [
            .. from property in contract.Properties
               let member = new Member(property)
               where property.Get is not null && !Skips(member.Attributes)
               let handling = property.ObjectCreationHandling ?? contract.PreferredPropertyObjectCreationHandling
                   ?? contract.Options.PreferredObjectCreationHandling
               where (property.Set ?? (object?)property.AssociatedParameter) is not null || handling == JsonObjectCreationHandling.Populate
                   || member.Attributes.OfType<ValidationAttribute>().Any()
               select member,
        ];
    }

    private sealed class Member(JsonPropertyInfo property)
    {
        public JsonPropertyInfo Property { get; } = property;

        /// <summary>Those of a positional record are on the parameter of its constructor.</summary>
        public Attribute[] Attributes { get; } =
            [.. AttributesOf(property.AttributeProvider), .. AttributesOf(property.AssociatedParameter?.AttributeProvider)];

        public string Name => (Property.AttributeProvider as MemberInfo)?.Name ?? Property.Name;

        public string DisplayName => Attributes.OfType<DisplayAttribute>().FirstOrDefault()?.GetName() is [_, ..] name ? name : Name;
    }
}
