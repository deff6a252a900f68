using Daybook.Core.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Daybook.AspNetCore;

/// <summary>Maps one endpoint for each name of a command, so that ASP.NET authorizes and measures commands one by one.</summary>
internal sealed class CommandEndpoints(RouteGroupBuilder group, string name, DaybookHttpOptions options, GatewayJson json)
    : ICommandVisitor<RouteHandlerBuilder>
{
    public static void Map(RouteGroupBuilder group, IEnumerable<CommandBinding> commands, DaybookHttpOptions options, GatewayJson json)
    {
        var described = new HashSet<CommandBinding>();
        foreach (var (name, command) in new CommandNames(commands).Known.OrderBy(known => known.Key.Length))
        {
            var endpoint = command.Accept(new CommandEndpoints(group, name, options, json))
                .WithMetadata([new RequestSizeLimitAttribute(options.MaxBodyBytes), .. options.PoliciesOf(command.CommandType)]);
            if (!described.Add(command))
                endpoint.ExcludeFromDescription(); // its full name, beside the short one
        }
    }

    public RouteHandlerBuilder Visit<TCommand>(CommandBinding<TCommand> binding)
        where TCommand : notnull => new CommandEndpoint<TCommand, TCommand>(static (command, _) => command, json)
        {
            Created = options.IsCreating(typeof(TCommand)) ? (request, command) => AddressOf(request, binding, command) : null,
        }.Map(group, $"commands/{name}");

    /// <summary>The address of the first aggregate that a command names, as seen from that of the command.</summary>
    private static string AddressOf<TCommand>(HttpRequest request, CommandBinding<TCommand> binding, TCommand command)
        where TCommand : notnull
    {
        var targets = new List<Target>();
        binding.Collect(command, targets);
        return (request.Path.Value!.EndsWith('/') ? "../../" : "../") + AggregateEndpoints.AddressOf(targets[0]);
    }
}
