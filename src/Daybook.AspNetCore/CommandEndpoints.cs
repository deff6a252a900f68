using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>Maps one endpoint for each name of a command, so that ASP.NET authorizes and measures commands one by one.</summary>
internal sealed class CommandEndpoints(RouteGroupBuilder group, BookCatalog catalog, DaybookHttpOptions options, GatewayJson json)
{
    private static readonly MethodInfo s_map = typeof(CommandEndpoints).GetMethod(nameof(MapCommand),
        BindingFlags.NonPublic | BindingFlags.Instance)!;

    public void Map()
    {
        var described = new HashSet<Type>();
        foreach (var (name, command) in catalog.CommandNames.OrderBy(known => known.Key.Length))
        {
            var endpoint = s_map.MakeGenericMethod(command).CreateDelegate<Func<string, RouteHandlerBuilder>>(this)(name)
                .WithMetadata([new RequestSizeLimitAttribute(options.MaxBodyBytes), .. options.PoliciesOf(command)]);
            if (!described.Add(command))
                endpoint.ExcludeFromDescription(); // its full name, beside the short one
            endpoint.Add(built => HideUnlessServed(built, command));
        }
    }

    /// <summary>The application maps its <see cref="ContextCommands"/> after the gateway, so they are known only now.</summary>
    private void HideUnlessServed(EndpointBuilder endpoint, Type command)
    {
        if (options.ServesCommand(command))
            return;
        endpoint.Metadata.Add(new SuppressMatchingMetadata());
        endpoint.Metadata.Add(new ExcludeFromDescriptionAttribute());
    }

    private RouteHandlerBuilder MapCommand<TCommand>(string name)
        where TCommand : notnull => new CommandEndpoint<TCommand, TCommand>(static (command, _, _) => command, json)
        {
            ShowsKeys = true,
            IsRebuilt = false,
            Created = options.IsCreating(typeof(TCommand)) ? AddressOf : null,
        }.Map(group, $"commands/{name}");

    /// <summary>The address of the first aggregate that a command names, relative to the command's address.</summary>
    private string AddressOf<TCommand>(HttpRequest request, TCommand command)
        where TCommand : notnull
    {
        var (category, stream) = catalog.TargetsOf(command)[0];
        return (request.Path.Value!.EndsWith('/') ? "../../" : "../") + AggregateEndpoints.AddressOf(category, stream);
    }
}
