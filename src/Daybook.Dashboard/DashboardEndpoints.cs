using Daybook.AspNetCore;
using Daybook.Core.Operations;
using Daybook.Dashboard.Actions;
using Daybook.Dashboard.History;
using Daybook.Dashboard.Pages;
using Daybook.Dashboard.Queries;
using Daybook.Dashboard.Tenants;
using Daybook.Hosting;
using Daybook.Plugins;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Dashboard;

/// <summary>Extension methods for mapping the web dashboard.</summary>
public static class DashboardEndpoints
{
    /// <summary>Maps a web dashboard that shows the book's processes, partitions, projections, streams and stuck work.</summary>
    /// <remarks>
    /// <para>Any process shows the whole cluster, even an Orleans client. The book is polled only while a page is open.</para>
    /// <para>The page shows events and states. In Development, browsers on the same machine get it. Otherwise it needs
    /// <c>RequireAuthorization</c> on what this returns, a <see cref="DashboardOptions.Token"/>, or an explicit opt-out:
    /// <see cref="DashboardOptions.AllowLocalRequests"/> or <c>AllowAnonymous</c>.</para>
    /// </remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The address of the page. Default <c>/dashboard</c>.</param>
    /// <param name="configure">Chooses the book, and who may change something.</param>
    /// <returns>The group of all endpoints, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <exception cref="DaybookException">The host has no such book, the token is too short, or
    /// <see cref="DashboardOptions.IrreversibleActionPolicy"/> is set without <see cref="DashboardOptions.ActionPolicy"/>
    /// (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    /// <example>
    /// <code>
    /// app.MapDaybookDashboard().RequireAuthorization("operators");
    /// </code>
    /// </example>
    public static RouteGroupBuilder MapDaybookDashboard(
        this IEndpointRouteBuilder endpoints, string prefix = "/dashboard", Action<DashboardOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var options = new DashboardOptions();
        configure?.Invoke(options);
        var services = endpoints.ServiceProvider;
        if (!HostedOperations.HasBook(services, options.Book))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{nameof(MapDaybookDashboard)} needs a book in the " +
                $"host{(options.Book is null ? "" : $" with the key '{options.Book}'")}; " +
                $"call builder.{nameof(DaybookHostingExtensions.AddDaybook)}(…) before the application is built.");

        var group = endpoints.MapGroup(prefix).WithTags("Daybook dashboard").ExcludeFromDescription();
        var guard = PageGuard.Of(options.Token, options.AllowLocalRequests, services);
        group.AddEndpointFilter(guard.InvokeAsync).AddEndpointFilter(ProblemFilter.InvokeAsync).AddEndpointFilter(TenantLimit.FilterAsync);
        PageAssets.Map(group);
        var operations = new HostedOperations(services, options.Book, () => PluginsOf(services.GetKeyedService<IPlugins>(options.Book)));
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(operations.Dispose);
        foreach (var (route, parameters) in HostedOperations.Routes)
            new QueryEndpoint(route, parameters).Map(group, operations);
        MapHistory(group, services, options.Book);
        ActionEndpoints.Map(group, operations,
            ActionGuard.Of(options.ActionPolicy, options.IrreversibleActionPolicy, services, typeof(DashboardEndpoints).FullName!));
        return group;
    }

    private static void MapHistory(RouteGroupBuilder group, IServiceProvider services, string? book)
    {
        var history = new CommandHistory(services.GetRequiredService<TimeProvider>(), book);
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(history.Dispose);
        group.MapGet("api/history", IResult () => TypedResults.Json(history.Read(), HistoryJson.Default.HistoryReport))
            .WithMetadata(TenantAware.Mark);
    }

    private static IEnumerable<PluginRow> PluginsOf(IPlugins? plugins) =>
        (plugins?.List ?? []).Select(plugin => new PluginRow(plugin.Name, plugin.Version, plugin.Commands, plugin.Quarantined));
}
