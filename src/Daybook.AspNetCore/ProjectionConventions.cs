using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Extension methods that delay an endpoint's response until read models show the command's changes.</summary>
public static class ProjectionConventions
{
    /// <summary>Delays the response to an accepted command until these projections have applied its events.</summary>
    /// <remarks>
    /// A lagging or parked projection does not change the status code, and is listed in <see cref="AcceptedCommand.Behind"/>. This applies
    /// to every command and append that the endpoint sends without its own <see cref="CommandOptions.WaitFor"/>.
    /// </remarks>
    /// <param name="builder">A route or a group. A route's own list replaces its group's.</param>
    /// <param name="projections">Their names. They replace those marked <c>RepliesWait</c>, so an empty list turns waiting off.</param>
    public static TBuilder WaitForProjections<TBuilder>(this TBuilder builder, params string[] projections)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(projections);
        foreach (var projection in projections)
            ArgumentException.ThrowIfNullOrEmpty(projection, nameof(projections));
        builder.Finally(EndpointSettings.PassToCommands);
        return builder.WithMetadata(new Waited([.. projections]));
    }

    internal static IReadOnlyList<string>? WaitedAt(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<Waited>()?.Names;

    private sealed record Waited(IReadOnlyList<string> Names);
}
