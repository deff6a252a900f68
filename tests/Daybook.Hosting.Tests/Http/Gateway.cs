using System.Security.Claims;
using System.Text.Encodings.Web;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Daybook.Hosting.Tests.Http;

public sealed record Take(string Jar, int Amount);

public sealed record Break(string Jar);

/// <summary>Is answered with what was in the jar.</summary>
public sealed record Empty(string Jar);

public sealed record Contents(int Amount);

/// <summary>Pours out a part of a jar.</summary>
public sealed record Pour(string Jar, Percent Part);

public sealed record Percent
{
    public Percent(int value) => Value = value is >= 0 and <= 100 ? value
        : throw new ArgumentException($"{value} % is no part of a whole.");

    public int Value { get; }
}

public static class GatewayHandlers
{
    public static Decision Handle(Take command, Jar? jar) => jar?.Amount >= command.Amount
        ? Decision.Emit(new PutIn(-command.Amount))
        : Decision.Reject("too-little", $"There are {jar?.Amount ?? 0} in the jar.");

    public static Decision<Contents> Handle(Empty command, Jar jar) =>
        Decision.Emit(new PutIn(-jar.Amount)).Return(new Contents(jar.Amount));

    public static Decision Handle(Pour command, Jar jar) => Decision.Emit(new PutIn(-jar.Amount * command.Part.Value / 100));

    public static Decision Handle(Break command, Jar? jar) => throw new InvalidOperationException("secret");
}

/// <summary>An application with a book in memory and its gateway, on a port of its own. It serves everything to everyone, unless a test
/// restricts it.</summary>
internal sealed class Gateway : IAsyncDisposable
{
    private readonly WebApplication _app;

    private Gateway(Action<DaybookHttpOptions>? configure, Action<RouteGroupBuilder>? conventions, Action<IServiceCollection>? replace,
        string environment, Action<DaybookBuilder>? more, Action<WebApplication>? outside)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.AddDaybook(book =>
        {
            book.UseMemory().AddHandlers(typeof(JarHandlers)).AddHandlers(typeof(GatewayHandlers));
            more?.Invoke(book);
        });
        builder.Services.AddAuthentication(NamedUser.Scheme).AddScheme<AuthenticationSchemeOptions, NamedUser>(NamedUser.Scheme, null);
        builder.Services.AddAuthorizationBuilder().AddPolicy("keepers", policy => policy.RequireRole("keeper"))
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAssertion(_ => true).Build());
        replace?.Invoke(builder.Services);
        _app = builder.Build();
        _app.UseAuthentication();
        _app.UseAuthorization();
        var all = _app.MapDaybook(configure: options =>
        {
            configure?.Invoke(options);
            if (!options.HasChosen)
                options.ExposeAll();
        });
        conventions?.Invoke(all);
        outside?.Invoke(_app);
    }

    public LogLines Log { get; } = new();

    public ApiClient Client { get; private set; } = null!;

    public IDaybook Book => _app.Services.GetRequiredService<IDaybook>();

    public IServiceProvider Services => _app.Services;

    public Uri Address => new(_app.Urls.Single());

    /// <summary>Starts an application.</summary>
    /// <param name="configure">Sets the options of the gateway.</param>
    /// <param name="conventions">What holds for all of its endpoints.</param>
    /// <param name="replace">Replaces services.</param>
    /// <param name="environment">Where it runs.</param>
    /// <param name="book">Registers more with the book.</param>
    /// <param name="outside">Maps endpoints outside the gateway.</param>
    public static async Task<Gateway> StartAsync(
        Action<DaybookHttpOptions>? configure = null, Action<RouteGroupBuilder>? conventions = null,
        Action<IServiceCollection>? replace = null,
        string environment = "Production", Action<DaybookBuilder>? book = null, Action<WebApplication>? outside = null)
    {
        var gateway = new Gateway(configure, conventions, replace, environment, book, outside);
        await gateway._app.StartAsync();
        gateway.Client = new ApiClient(new Uri(gateway._app.Urls.Single()));
        return gateway;
    }

    /// <summary>Starts an application whose book gives an answer that a sound one hardly ever gives.</summary>
    public static Task<Gateway> WithAnswerAsync(Func<CommandId, Outcome> answer, string environment = "Production") =>
        StartAsync(replace: services => services.AddSingleton<IDaybook>(new ScriptedBook(answer)), environment: environment);

    /// <summary>Sends a command with a new key, or with the given one.</summary>
    public Task<Answer> SendAsync(string command, string json, string? key = null,
        params IEnumerable<(string Name, string Value)> headers) =>
        Client.PostAsync($"/daybook/commands/{command}", json, key, headers);

    /// <summary>Puts something into a jar.</summary>
    public Task<Answer> PutAsync(string jar, int amount, string? key = null, params IEnumerable<(string Name, string Value)> headers) =>
        SendAsync("Put", $$"""{"jar":"{{jar}}","amount":{{amount}}}""", key, headers);

    public Task<Answer> ReadAsync(string path, params IEnumerable<(string Name, string Value)> headers) =>
        Client.GetAsync($"/daybook/aggregates/{path}", headers);

    public Task StopAsync() => _app.StopAsync();

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }
}

/// <summary>Believes the header <c>X-User</c>: a name, and a role after a slash.</summary>
internal sealed class NamedUser(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public new const string Scheme = "named";

    public static (string, string) As(string user) => ("X-User", user);

    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (Request.Headers["X-User"].ToString().Split('/') is not [{ Length: > 0 } name, .. var roles])
            return Task.FromResult(AuthenticateResult.NoResult());
        var identity = new ClaimsIdentity([new Claim("sub", name), .. roles.Select(role => new Claim(ClaimTypes.Role, role))], Scheme);
        return Task.FromResult(AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(identity), Scheme)));
    }
}
