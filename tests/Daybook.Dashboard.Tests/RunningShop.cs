using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Daybook.Embedded;
using Daybook.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Tests;

/// <summary>An application with a book and its dashboard, on a port of its own.</summary>
public sealed class RunningShop : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly WebApplication _app;
    private bool _isClosed;

    private RunningShop(Action<WebApplicationBuilder>? services, Action<WebApplication>? map, int partitions,
        Action<DaybookBuilder>? configure, string environment, Action<DaybookBuilder>? store)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<Superstition>();
        builder.AddDaybook(book =>
        {
            (store ?? (each => each.UseEmbedded(_folder.Path)))(book);
            book.AddHandlers(typeof(StockHandlers)).AddProjection<Levels, Level>().AddReaction<Refill>()
                .Configure(options => options.Partitions = partitions);
            configure?.Invoke(book);
        });
        services?.Invoke(builder);
        _app = builder.Build();
        if (map is null)
            _app.MapDaybookDashboard();
        map?.Invoke(_app);
    }

    public Uri Address { get; private set; } = null!;

    /// <summary>Where the book is.</summary>
    public string Folder => _folder.Path;

    public HttpClient Client { get; } = new();

    public IDaybook Book => _app.Services.GetRequiredService<IDaybook>();

    public Superstition Superstition => _app.Services.GetRequiredService<Superstition>();

    public IServiceProvider Services => _app.Services;

    public static async Task<RunningShop> StartAsync(
        Action<WebApplicationBuilder>? services = null, Action<WebApplication>? map = null, int partitions = 4,
        Action<DaybookBuilder>? configure = null, string environment = "Development", Action<DaybookBuilder>? store = null)
    {
        var shop = new RunningShop(services, map, partitions, configure, environment, store);
        await shop._app.StartAsync();
        await shop.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        shop.Client.BaseAddress = shop.Address = new Uri($"{shop._app.Urls.Single()}/dashboard/");
        return shop;
    }

    /// <summary>An application in which <c>ada</c> may act.</summary>
    public static Task<RunningShop> StartWithOperatorAsync(
        Action<DaybookBuilder>? configure = null, int partitions = 4, Action<DaybookBuilder>? store = null) =>
        StartAsync(Users.Add, app => app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators), partitions,
            configure, store: store);

    /// <summary>Takes an action as the page does.</summary>
    public async Task<HttpResponseMessage> ActAsync(string name, string json, string? user = "ada", string? site = "same-origin")
    {
        using var request = new HttpRequestMessage(HttpMethod.Post,
            $"api/actions/{name}") { Content = new StringContent(json, Encoding.UTF8, "application/json") };
        if (user is not null)
            request.Headers.Add(Users.Header, user);
        if (site is not null)
            request.Headers.Add("Sec-Fetch-Site", site);
        return await Client.SendAsync(request);
    }

    /// <summary>The bodies of the recorded actions, the newest first.</summary>
    public async Task<string[]> ActionsAsync() =>
        [.. (await GetAsync("api/events?stream=daybook.operators/actions")).GetProperty("events").EnumerateArray()
            .Select(each => each.GetProperty("body").GetString()!)];

    public async Task<Outcome> SendAsync<TCommand>(TCommand command)
        where TCommand : notnull => await Book.SendAsync(command, new CommandId(Guid.NewGuid()));

    /// <summary>Data as the page gets it.</summary>
    public async Task<JsonElement> GetAsync(string address) => await Client.GetFromJsonAsync<JsonElement>(address);

    /// <summary>Ends the application; its book stays.</summary>
    public async Task CloseAsync()
    {
        if (_isClosed)
            return;
        _isClosed = true;
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await CloseAsync();
        _folder.Dispose();
    }
}
