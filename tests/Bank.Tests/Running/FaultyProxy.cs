using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;

namespace Bank.Tests.Running;

/// <summary>What a proxy does with a request.</summary>
/// <param name="Arrives">Whether the bank gets the request.</param>
/// <param name="Status">The status of the proxy's own page, which replaces the answer; null to cut the connection.</param>
internal sealed record Fault(bool Arrives, int? Status = null)
{
    public static Fault LostAnswer { get; } = new(Arrives: true);
}

/// <summary>An HTTP proxy on a free loopback port. Unlike a TCP proxy, it can fail the commands and let the page load.</summary>
internal sealed class FaultyProxy : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly HttpClient _bank;
    private volatile Fault? _commands;
    private volatile Fault? _queries;
    private volatile TaskCompletionSource? _hang;
    private volatile CancellationTokenSource _streams = new();
    private int _posts;

    private FaultyProxy(Uri bank)
    {
        _bank = new HttpClient { BaseAddress = bank };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(ForwardAsync);
    }

    public Uri Address => new(_app.Urls.Single());

    /// <summary>What happens to commands from now on; null lets them pass.</summary>
    public Fault? Commands
    {
        get => _commands;
        set => _commands = value;
    }

    /// <summary>The same for all other requests. Setting it cuts the streams that are open.</summary>
    public Fault? Queries
    {
        get => _queries;
        set
        {
            _queries = value;
            Interlocked.Exchange(ref _streams, new()).Cancel();
        }
    }

    /// <summary>How many commands the browser has sent.</summary>
    public int Posts => Volatile.Read(ref _posts);

    public static async Task<FaultyProxy> StartAsync(Uri bank)
    {
        var proxy = new FaultyProxy(bank);
        await proxy._app.StartAsync();
        return proxy;
    }

    /// <summary>Holds all requests but those for the page's files. They arrive later even if the browser has given up.</summary>
    public void Hang() => _hang = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Continue() => _hang?.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        Continue();
        await _app.StopAsync();
        _streams.Dispose();
        await _app.DisposeAsync();
        _bank.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        using var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), context.Request.GetEncodedPathAndQuery());
        using var cut = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, _streams.Token);
        var fault = request.Method == HttpMethod.Post ? Commands : Queries;
        if (request.Method == HttpMethod.Post)
        {
            using var body = new StreamReader(context.Request.Body);
            request.Content = new StringContent(await body.ReadToEndAsync(), null, "application/json");
            request.Headers.Add("Idempotency-Key", context.Request.Headers["Idempotency-Key"].ToString());
            Interlocked.Increment(ref _posts);
        }
        if (_hang is { } hang && context.Request.Path != "/" && !Path.HasExtension(context.Request.Path.Value))
            await hang.Task;
        using var answer = fault is { Arrives: false } ? null : await _bank.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        if (fault is null)
        {
            context.Response.StatusCode = (int)answer!.StatusCode;
            context.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
            await answer.Content.CopyToAsync(context.Response.Body, cut.Token);
        }
        else if (fault.Status is { } status)
        {
            context.Response.StatusCode = status;
            await context.Response.WriteAsync("<h1>A page of the proxy</h1>");
        }
        else
        {
            context.Abort();
        }
    }
}
