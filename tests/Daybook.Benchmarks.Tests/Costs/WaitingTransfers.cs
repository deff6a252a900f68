using System.Text.Json;
using Daybook.AspNetCore;
using Daybook.Benchmarks.Scenarios;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Benchmarks.Tests.Costs;

/// <summary>Transfers through the gateway's endpoint, whose replies wait for a read model. It calls the endpoint as routing does.</summary>
internal sealed class WaitingTransfers : Workload
{
    private const string Route = "/daybook/commands/Transfer";

    private static readonly byte[][] s_bodies =
        [.. Enumerable.Range(0, Accounts).Select(number => JsonSerializer.SerializeToUtf8Bytes(TransferOf(number)))];

    private IServiceProvider _services = null!;
    private RouteEndpoint _endpoint = null!;

    public override int Clients => 64;

    public override async ValueTask RunAsync(int number)
    {
        var body = s_bodies[number % Accounts];
        var context = new DefaultHttpContext { RequestServices = _services };
        context.SetEndpoint(_endpoint);
        context.Request.Method = HttpMethods.Post;
        context.Request.Path = Route;
        context.Request.ContentType = "application/json";
        context.Request.ContentLength = body.Length;
        context.Request.Body = new MemoryStream(body);
        context.Request.Headers[CommandHeaders.IdempotencyKey] = IdOf(number).ToString();

        await _endpoint.RequestDelegate!(context);

        if (context.Response.StatusCode != StatusCodes.Status200OK)
            Assert.Fail($"The transfer got {context.Response.StatusCode}.");
    }

    protected override void Register(DaybookBuilder book) => book.UseAccounts().AddProjection<AccountTotals, AccountTotal>();

    protected override void Map(WebApplication app)
    {
        app.MapDaybook(configure: options => options.Expose<Transfer>()).AllowAnonymous().WaitForProjections("totals");
        _services = app.Services;
        _endpoint = ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .Single(endpoint => endpoint.RoutePattern.RawText == Route);
    }
}
