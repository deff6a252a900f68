using System.Runtime.CompilerServices;
using Daybook.Hosting;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.AspNetCore;

/// <summary>
/// Fails the start of an application that has <see cref="GatewayFindings"/>. The endpoints of a <see cref="WebApplication"/> are checked
/// before anything starts. Others are known only when the web server has started, so they serve nothing until the check has passed.
/// </summary>
internal sealed class GatewayCheck(IServiceProvider services)
{
    // An application's services cannot be added to once it is built, so its check is attached to them.
    private static readonly ConditionalWeakTable<IServiceProvider, GatewayCheck> s_ofApplications = [];

    private readonly List<Mark> _marks = [];
    private volatile bool _hasPassed;

    /// <summary>Has a gateway or a route checked.</summary>
    /// <param name="parent">What it is mapped on.</param>
    /// <param name="mapped">The gateway's group, or the route.</param>
    public static void Add(IEndpointRouteBuilder parent, IEndpointConventionBuilder mapped)
    {
        if (BuildTool.IsRunning) // it runs as Production, and serves nothing
            return;
        var check = s_ofApplications.GetValue(parent.ServiceProvider, static services => new(services));
        check._marks.Add(new Mark());
        check._hasPassed = false;
        mapped.WithMetadata(check._marks[^1]).Finally(check.HoldBack);
        if (parent.ServiceProvider.GetService<StartCheck>() is not { } start)
            return;
        if (parent is WebApplication)
            start.Before = () => check.RunEarlyAsync(parent);
        start.After = check.RunAsync;
    }

    private void HoldBack(EndpointBuilder endpoint)
    {
        if (!_hasPassed && endpoint.RequestDelegate is { } next)
            endpoint.RequestDelegate = context => _hasPassed ? next(context) : CheckAndServeAsync(context, next);
    }

    private async Task CheckAndServeAsync(HttpContext context, RequestDelegate next)
    {
        await RunAsync().ConfigureAwait(false);
        await next(context).ConfigureAwait(false);
    }

    /// <summary>A branch of the pipeline has its own endpoints, which are left to the later check.</summary>
    private async Task RunEarlyAsync(IEndpointRouteBuilder application)
    {
        if (_hasPassed)
            return;
        Endpoint[] endpoints = [.. application.DataSources.SelectMany(source => source.Endpoints)];
        await CheckAsync(endpoints).ConfigureAwait(false);
        _hasPassed = !_marks.Except(endpoints.SelectMany(endpoint => endpoint.Metadata.OfType<Mark>())).Any();
    }

    private async Task RunAsync()
    {
        if (!_hasPassed)
            await CheckAsync(services.GetRequiredService<EndpointDataSource>().Endpoints).ConfigureAwait(false);
        _hasPassed = true;
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, with all findings.</exception>
    private async Task CheckAsync(IEnumerable<Endpoint> endpoints)
    {
        var policies = services.GetService<IAuthorizationPolicyProvider>();
        var findings = new GatewayFindings(endpoints)
        {
            Environment = services.GetRequiredService<IHostEnvironment>(),
            HasAuthorization = policies is not null,
            HasFallbackPolicy = policies is not null && await policies.GetFallbackPolicyAsync().ConfigureAwait(false) is not null,
            HasTenants = book => services.GetKeyedService<IBookHost>(book) is { } host && CommandGateway.RequiresTenant(host),
        };
        if (findings.Describe() is { } text)
            throw new DaybookException(ErrorCode.InvalidArgument, text);
    }

    /// <summary>Identifies a gateway or a route among the endpoints.</summary>
    private sealed class Mark;
}
