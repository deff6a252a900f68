using Daybook.AspNetCore;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Outside Development, an application starts only if it says what its gateway serves, and to whom.</summary>
[Integration]
public sealed class ClosedGatewayTests
{
    private const string PutJson = """{"jar":"a","amount":1}""";

    private static readonly Dictionary<string, Action<WebApplication>> s_opened = new()
    {
        ["a login"] = app => app.MapDaybook("/api", options => options.Expose<Put>()).RequireAuthorization(),
        ["everyone"] = app => app.MapDaybook("/api", options => options.ExposeAll()).AllowAnonymous().MapEvents(),
        ["an outer group"] = app => app.MapGroup("/v1").RequireAuthorization().MapDaybook("/api", options => options.ExposeAll()),
        ["each type"] = app => app.MapDaybook("/api", options => options.Expose<Put>().Authorize<Put>("keepers")),
        ["each route"] = app => app.MapDaybook("/api", options => options.ExposeNothing())
            .MapCommand<Put, Put>("/puts", (put, _) => put).RequireAuthorization(),
        ["a filter"] = app => app.MapDaybook("/api", options => options.ExposeNothing()).AllowAnonymous().MapEvents(filter: new()),
    };

    public static TheoryData<string> Opened => [.. s_opened.Keys];

    [Fact]
    public async Task Gateway_without_set_up_serves_in_development()
    {
        await using var app = Build(Environments.Development);
        app.MapDaybook();
        await app.StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));

        Assert.Equal(200, (await client.PostAsync("/daybook/commands/Put", PutJson)).Status);
    }

    [Theory, InlineData("Production"), InlineData("Staging")]
    public async Task Gateway_without_set_up_fails_the_start_before_the_server_listens(string environment)
    {
        await using var app = Build(environment);
        app.MapDaybook("/api");

        await ExpectRefusalAsync(app, "options.Expose<Put>().Expose<Jar>()", "'/api/commands/Put'", "'/api/aggregates/jar/{**key}'",
            "MapDaybook(\"/api\", ...).RequireAuthorization()", "AddAuthorization()", "ASPNETCORE_ENVIRONMENT=Development");
        Assert.Empty(app.Urls);
    }

    [Fact]
    public async Task Refusal_names_the_open_routes_of_all_groups()
    {
        await using var app = Build();
        var api = app.MapDaybook("/api", options => options.ExposeNothing());
        api.MapCommand<Put, Put>("/guarded", (put, _) => put).AllowAnonymous();
        api.MapGet("/own", () => 1);
        app.MapDaybook("/plugins", options => options.ExposePlugins());
        app.MapGroup("/plain").MapCommand<Put, Put>("/puts", (put, _) => put);
        app.MapGet("/outside", () => 1);

        var text = await ExpectRefusalAsync(app, "call '/api/own'.", "call '/plugins/commands/{name}'.", "call '/plain/puts'.");

        Assert.DoesNotContain("outside", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateway_in_a_group_serves_nothing_while_its_start_fails()
    {
        var caller = new EarlyCaller();
        await using var app = Build(services: services => services.AddHostedService(_ => caller));
        app.MapGroup("/v1").MapDaybook("/api", options => options.Expose<Put>());
        caller.Call = async () =>
        {
            using var client = new ApiClient(new Uri(app.Urls.Single()));
            Assert.Equal(500, (await client.PostAsync("/v1/api/commands/Put", PutJson)).Status);
            caller.HasCalled = true;
        };

        await ExpectRefusalAsync(app, "'/v1/api/commands/Put'");

        Assert.True(caller.HasCalled);
    }

    [Fact]
    public async Task Gateway_in_a_branch_of_the_pipeline_is_checked_too()
    {
        await using var app = Build();
        app.MapDaybook("/api", options => options.ExposeAll()).AllowAnonymous();
        app.Map("/branch", (IApplicationBuilder branch) => branch.UseRouting().UseEndpoints(routes => routes.MapDaybook("/inner")));

        await ExpectRefusalAsync(app, "The gateway at '/inner' does not say");
    }

    [Theory, MemberData(nameof(Opened))]
    public async Task Gateway_starts_with_a_list_and_a_policy(string way)
    {
        await using var app = Build(services: services => services.AddAuthorization());
        s_opened[way](app);

        Assert.Null(await Record.ExceptionAsync(() => app.StartAsync()));
    }

    [Fact]
    public async Task Fallback_policy_is_enough()
    {
        await using var app = Build(services: services => services.AddAuthorizationBuilder()
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build()));
        app.MapDaybook("/api", options => options.Expose<Put>());

        Assert.Null(await Record.ExceptionAsync(() => app.StartAsync()));
    }

    [Fact]
    public async Task Options_without_effect_and_events_of_hidden_aggregates_fail_the_start_even_in_development()
    {
        await using var app = Build(Environments.Development);
        var api = app.MapDaybook("/api", options => options.Expose<Put>().Authorize<Put>("keepers").Authorize<SlowPut>("keepers")
            .Creates<SlowPut>());
        api.MapEvents();
        app.MapGroup("/plain").RequireAuthorization().MapCommand<Put, Put>("/puts", (put, _) => put);

        await ExpectRefusalAsync(app, "Authorize<SlowPut>() protects no route", "Creates<SlowPut>() has no effect",
            "new EventFilter { Category = \"jar\" }", "'/plain/puts' is outside the gateway");
    }

    [Fact]
    public async Task Routes_of_a_plain_group_cannot_bypass_the_gateway()
    {
        await using var app = Build(Environments.Development);
        app.MapDaybook("/api", options => options.Expose<Put>().Authorize<Put>("keepers"));
        var plain = app.MapGroup("/plain").RequireAuthorization("users");
        plain.MapCommand<Put, Put>("/puts", (put, _) => put);
        plain.MapCommand<Put, object>("/any", (put, _) => put);
        plain.MapEvents();
        plain.MapReadTogether();
        plain.MapCommand<Put, Put>("/own", (put, _) => put).RequireAuthorization("owners");
        app.MapGroup("/same").RequireAuthorization("keepers").MapCommand<Put, Put>("/puts", (put, _) => put);

        var refusal = await ExpectRefusalAsync(app, "'/plain/puts' is outside", "'/plain/any' is outside", "'/plain/events' would stream",
            "'/plain/aggregates' is outside");

        Assert.DoesNotMatch("/own|/same", refusal);
    }

    private static async Task<string> ExpectRefusalAsync(WebApplication app, params string[] parts)
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => app.StartAsync());
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.All(parts, part => Assert.Contains(part, refused.Message, StringComparison.Ordinal));
        return refused.Message;
    }

    private static WebApplication Build(string environment = "Production", Action<IServiceCollection>? services = null)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        services?.Invoke(builder.Services);
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(JarHandlers)));
        return builder.Build();
    }

    /// <summary>Sends a request when the server listens, but the start is not complete.</summary>
    private sealed class EarlyCaller : IHostedLifecycleService
    {
        public Func<Task> Call { get; set; } = null!;

        public bool HasCalled { get; set; }

        public Task StartedAsync(CancellationToken cancellationToken) => Call();

        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
