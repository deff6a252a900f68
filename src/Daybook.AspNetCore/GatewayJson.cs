using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Operations;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Daybook.AspNetCore;

/// <summary>How the gateway reads and writes JSON: with the options of the application, which its OpenAPI document is made of, too.
/// The cached contracts of a model's types end with this object, so that a plugin can leave memory.</summary>
internal sealed class GatewayJson
{
    /// <summary>A response wraps states, results and events, which may themselves be as deep as JSON's usual limit of 64.</summary>
    private const int ResponseDepth = 128;

    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> s_forResponses = [];

    /// <summary>Reads the member names that releases up to 0.1.0 expected; null if the application has the same.</summary>
    private readonly JsonSerializerOptions? _formerNames;

    /// <param name="services">The container of the application.</param>
    /// <param name="catalog">The book's catalog; null for bodies that are not its commands.</param>
    public GatewayJson(IServiceProvider services, BookCatalog? catalog)
    {
        var application = OfApplication(services);
        var book = catalog?.Json;
        var resolver = ResolverOf(application, book?.TypeInfoResolver);
        Strict = new JsonSerializerOptions(application)
        {
            TypeInfoResolver = resolver.WithAddedModifier(BodyRules.AllowOmissions),
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            RespectRequiredConstructorParameters = true,
            RespectNullableAnnotations = true,
            AllowDuplicateProperties = false,
            AllowOutOfOrderMetadataProperties = true,
        };
        Strict.Converters.Add(new BodyTimes());
        Responses = Deepened(application);
        Responses.TypeInfoResolver = resolver.WithAddedModifier(WriteRequiredMembers);
        Lenient = [Responses, .. book is null ? [] : new[] { book }];
        if (catalog is not null && (Strict.PropertyNamingPolicy != JsonNamingPolicy.CamelCase || !Strict.PropertyNameCaseInsensitive))
            _formerNames = new(Strict) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase, PropertyNameCaseInsensitive = true };
    }

    /// <summary>Reads bodies. A command comes from outside: a field that is misspelled or missing is an error, not a default.</summary>
    public JsonSerializerOptions Strict { get; }

    /// <summary>Writes states and results.</summary>
    public JsonSerializerOptions Responses { get; }

    /// <summary>The ways in which an earlier release may have read a body, to recognize the retry of a command that it accepted.</summary>
    public IReadOnlyList<JsonSerializerOptions> Lenient { get; }

    /// <summary>Reads a body. Clients of earlier releases name its members in camel case, whatever the application has chosen.</summary>
    /// <exception cref="HttpProblemException">400: it is not valid; the message uses the application's names.</exception>
    public object Parse(BufferedBody body, Type type)
    {
        try
        {
            return JsonBody.Parse(body, type, Strict);
        }
        catch (HttpProblemException e) when (e.IsAboutJson && _formerNames is not null)
        {
            try
            {
                return JsonBody.Parse(body, type, _formerNames);
            }
            catch (HttpProblemException)
            {
                // the first error is reported
            }
            throw;
        }
    }

    /// <summary>What <c>ConfigureHttpJsonOptions</c> has set.</summary>
    public static JsonSerializerOptions OfApplication(IServiceProvider services) =>
        (services.GetService<IOptions<JsonOptions>>()?.Value ?? new JsonOptions()).SerializerOptions;

    /// <summary>The same, with room for what a response wraps. Only for requests: mapping an endpoint changes the options.</summary>
    public static JsonSerializerOptions ForResponses(IServiceProvider services) =>
        s_forResponses.GetValue(OfApplication(services), Deepened);

    /// <summary>Stored bytes as JSON; as text in base 64 if they are not JSON.</summary>
    public static JsonElement OfStored(ReadOnlyMemory<byte> data) =>
        EventJson.ParseBody(data.Span) ?? JsonSerializer.SerializeToElement(data);

    private static JsonSerializerOptions Deepened(JsonSerializerOptions application) =>
        new(application) { MaxDepth = Math.Max(application.MaxDepth, ResponseDepth) };

    /// <summary>The application's own resolvers come first, then the book's. Plain reflection knows every type, so it comes last.</summary>
    private static IJsonTypeInfoResolver ResolverOf(JsonSerializerOptions application, IJsonTypeInfoResolver? book)
    {
        var all = application.TypeInfoResolverChain.Where(resolver => resolver is not DescribedBodies).ToArray();
        var own = all.TakeWhile(resolver => resolver.GetType() != typeof(DefaultJsonTypeInfoResolver)
            || ((DefaultJsonTypeInfoResolver)resolver).Modifiers.Count > 0).ToArray();
        return JsonTypeInfoResolver.Combine([.. own, book, .. all[own.Length..], new DefaultJsonTypeInfoResolver()]);
    }

    /// <summary>The OpenAPI document calls these members required, even if the application omits nulls or default values.</summary>
    private static void WriteRequiredMembers(JsonTypeInfo type)
    {
        if (type.Options.DefaultIgnoreCondition == JsonIgnoreCondition.Never)
            return;
        foreach (var property in type.Properties)
        {
            if (property.IsRequired || property.AssociatedParameter is { HasDefaultValue: false } || BodyRules.NeedsValue(type, property))
                property.ShouldSerialize ??= static (_, _) => true;
        }
    }
}
