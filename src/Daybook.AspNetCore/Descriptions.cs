using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>
/// What OpenAPI documents show of endpoints that read their requests themselves,
/// as a mistake of a sender is then answered with a problem that names it.
/// </summary>
internal static class Descriptions
{
    private static readonly MethodInfo s_command = typeof(Descriptions).GetMethod(nameof(Command),
        BindingFlags.NonPublic | BindingFlags.Static)!;

    private static readonly ParameterInfo s_routeValue = ((Delegate)RouteValue).Method.GetParameters()[0];

    private static readonly ParameterInfo[] s_asOf = ((Delegate)AsOf).Method.GetParameters();

    /// <summary>The body and the headers of a command.</summary>
    public static object[] OfCommand<TBody>()
        where TBody : notnull =>
    [
        .. from parameter in s_command.MakeGenericMethod(typeof(TBody)).GetParameters()
           where parameter.ParameterType != typeof(NoBody)
           select new Described(parameter, parameter.Name!),
    ];

    /// <summary>States the parameters of the route, including those of its groups, as text.</summary>
    public static RouteHandlerBuilder DescribesRoute(this RouteHandlerBuilder endpoint)
    {
        endpoint.Add(built =>
        {
            foreach (var parameter in ((RouteEndpointBuilder)built).RoutePattern.Parameters)
                built.Metadata.Add(new Described(s_routeValue, parameter.Name));
        });
        return endpoint;
    }

    /// <summary>States the parameters of a read as of a time, if the options of the endpoint's group ask for that.</summary>
    public static RouteHandlerBuilder DescribesAsOf(this RouteHandlerBuilder endpoint)
    {
        endpoint.Add(built =>
        {
            if (OptionsOf(built) is not { DescribeAsOf: true })
                return;
            foreach (var parameter in s_asOf)
                built.Metadata.Add(new Described(parameter, parameter.Name!));
        });
        return endpoint;
    }

    /// <summary>States the response to an accepted command, with the type of its result. The book is known only when the endpoint is
    /// built, from the group that it is in.</summary>
    public static RouteHandlerBuilder ProducesOutcome(this RouteHandlerBuilder endpoint, Type command, int status)
    {
        endpoint.Add(built =>
        {
            var book = OptionsOf(built)?.Book;
            var result = built.ApplicationServices.GetKeyedService<BookCatalog>(book)?.ResultOf(command);
            var body = result is null ? typeof(AcceptedCommand) : typeof(AcceptedCommand<>).MakeGenericType(result);
            built.Metadata.Add(new ProducesResponseTypeMetadata(status, body, ["application/json"]));
        });
        return endpoint.WithMetadata(new SentType(command));
    }

    /// <summary>States the errors that an endpoint answers with.</summary>
    public static RouteHandlerBuilder ProducesProblems(this RouteHandlerBuilder endpoint, params ReadOnlySpan<int> statuses)
    {
        foreach (var status in statuses)
            endpoint.ProducesProblem(status);
        return endpoint;
    }

    private static DaybookHttpOptions? OptionsOf(EndpointBuilder built) => built.Metadata.OfType<DaybookHttpOptions>().LastOrDefault();

    /// <summary>Is never called: it has the parameters that are shown.</summary>
    private static void Command<TBody>(
        [FromBody] TBody body,
        [FromHeader(Name = CommandHeaders.IdempotencyKey), Required,
            Description("A GUID or other string. Use the same value for every retry of a command.")] string key,
        [FromHeader(Name = "If-Match"), Description("The ETag or version that the aggregate must have, such as \"3\".")] string? version)
        where TBody : notnull => throw new NotSupportedException($"{body}{key}{version}");

    private static void AsOf(
        [Description("Read the state as of this ISO 8601 time. A date, such as 2026-03-31, means the end of that day.")] string? asOf,
        [Description("The time zone of 'asOf' if it has no offset, such as Europe/Berlin. Default: UTC.")] string? timeZone) =>
        throw new NotSupportedException($"{asOf}{timeZone}");

    private static void RouteValue([Required] string value) => throw new NotSupportedException(value);

    private sealed class Described(ParameterInfo parameter, string name) : IParameterBindingMetadata
    {
        public string Name => name;

        public bool HasTryParse => parameter.ParameterType == typeof(string);

        public bool HasBindAsync => false;

        public ParameterInfo ParameterInfo => parameter;

        public bool IsOptional => !parameter.IsDefined(typeof(RequiredAttribute)) && !parameter.IsDefined(typeof(FromBodyAttribute));
    }
}
