using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Daybook.AspNetCore;

/// <summary>
/// Gives types of the same name different schemas in an OpenAPI document. The first keeps the name, and later ones get a prefix from the
/// types or namespaces around them. The package that writes documents is optional, so its options are reached by reflection.
/// </summary>
/// <param name="chosen">The application's way of naming schemas.</param>
/// <param name="usual">The package's way. A name that differs from it is the application's choice, and stays.</param>
internal sealed class SchemaNames(Func<JsonTypeInfo, string?> chosen, Func<JsonTypeInfo, string?> usual)
{
    private readonly Dictionary<string, Type> _owners = [];

    /// <summary>Applies to all documents of an application. It may be called more than once.</summary>
    public static void KeepDistinct(IServiceProvider services)
    {
        if (Type.GetType("Microsoft.AspNetCore.OpenApi.OpenApiOptions, Microsoft.AspNetCore.OpenApi") is { } options)
            typeof(SchemaNames).GetMethod(nameof(Install), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(options)
                .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [services], null);
    }

    private static void Install<TOptions>(IServiceProvider services)
        where TOptions : class
    {
        if (typeof(TOptions).GetProperty("CreateSchemaReferenceId") is not { } property
            || typeof(TOptions).GetMethod("CreateDefaultSchemaReferenceId")?.CreateDelegate<Func<JsonTypeInfo, string?>>() is not { } usual)
            return;
        var documents = services.GetServices<IConfigureOptions<TOptions>>().OfType<ConfigureNamedOptions<TOptions>>()
            .Select(configure => configure.Name).OfType<string>();
        foreach (var options in documents.Select(services.GetRequiredService<IOptionsMonitor<TOptions>>().Get))
        {
            if (property.GetValue(options) is Func<JsonTypeInfo, string?> { Target: not SchemaNames } chosen)
                property.SetValue(options, new Func<JsonTypeInfo, string?>(new SchemaNames(chosen, usual).Of));
        }
    }

    private string? Of(JsonTypeInfo contract)
    {
        var (name, type) = (chosen(contract), Nullable.GetUnderlyingType(contract.Type) ?? contract.Type);
        // ASP.NET gives some of its own types one schema on purpose, such as all JSON patches.
        if (name is null || name != usual(contract) || $"{type.Namespace}".StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal))
            return name;
        lock (_owners)
            return CandidatesOf(type, name).First(candidate => _owners.TryAdd(candidate, type) || _owners[candidate] == type);
    }

    /// <summary>Ever longer names. For a generic type, the prefix comes from its first argument.</summary>
    private static IEnumerable<string> CandidatesOf(Type type, string name)
    {
        yield return name;
        while (type.GenericTypeArguments is [var argument, ..])
            type = argument;
        foreach (var outer in $"{type}".Split('.', '+').SkipLast(1).Reverse())
            yield return name = string.Concat(outer.Where(char.IsAsciiLetterOrDigit)) + name;
        for (var number = 2; ; number++)
            yield return $"{name}{number}";
    }
}
