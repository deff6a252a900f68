using System.Net;
using System.Text.Json;
using Daybook.Hosting;
using Daybook.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Daybook.Orleans.Silo;

/// <summary>A replica on PostgreSQL that takes commands, and reads of lists and pots, over HTTP. It prints "serving" once its book is
/// ready.</summary>
public static class StormReplica
{
    public const string Mode = "storm";

    /// <summary>Every feature of these tests, on one PostgreSQL.</summary>
    public static DaybookBuilder UseStormBook(this DaybookBuilder book, string postgres, PlacementRule rule, TimeSpan leaseTime) => book
        .UsePostgres(postgres, options => options with { LeaseTime = leaseTime }).UsePlacement(rule)
        .AddHandlersFrom<Purse>().AddProjection<PurseTotals, PurseTotal>().AddOrders().AddTableProjection<PurseSums, PurseSum>()
        .AddProjection<PurseChains, PurseChain>().Configure(options => options.Partitions = PurseBook.Partitions);

    public static async Task RunAsync(
        string postgres, bool spreads, PlacementRule rule, string port, (IPEndPoint Advertised, IPEndPoint Listening) peers)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls($"http://127.0.0.1:{port}");
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.AddDaybook(book => book.UseStormBook(postgres, rule, leaseTime: TimeSpan.FromSeconds(3))
            .OnReplicas(replicas => replicas.SpreadPartitions = spreads));
        builder.Services.PostConfigure<EndpointOptions>(
            options => (options.SiloPort, options.SiloListeningEndpoint) = (peers.Advertised.Port, peers.Listening));
        await using var app = builder.Build();
        var book = app.Services.GetRequiredService<IDaybook>();
        app.MapPost("/{name}/{id:guid}", (string name, Guid id, JsonElement body) =>
            AnswerAsync(() => book.SendAsync(name, JsonSerializer.SerializeToUtf8Bytes(body), new CommandId(id))));
        app.MapGet("/lists/{key}", (string key) =>
            AnswerAsync<ListEnd>(async () => (await book.ReadAsync<ListEnd>(key)).State ?? ListEnd.None));
        app.MapGet("/pots", (string[] key) =>
            AnswerAsync<Pot?[]>(async () => [.. (await book.ReadTogetherAsync<Pot>(key)).Select(pot => pot.State)]));
        await app.StartAsync();
        await app.Services.GetRequiredService<IBookStatus>().ReadyAsync(app.Lifetime.ApplicationStopping);
        Console.WriteLine("serving");
        await app.WaitForShutdownAsync();
    }

    /// <summary>A failure is a 503 if a client should retry, and a 500 with its code and message otherwise.</summary>
    private static async Task<IResult> AnswerAsync<T>(Func<ValueTask<T>> ask)
    {
        try
        {
            return Results.Text(JsonSerializer.Serialize(await ask(), JsonSerializerOptions.Web));
        }
        catch (DaybookException e) when (e.IsTransient || e.Code == ErrorCode.Closed)
        {
            return Results.Text(e.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
        }
        catch (Exception e)
        {
            var code = (e as DaybookException)?.Code ?? ErrorCode.StoreFailed;
            return Results.Text($"{code} {e}", statusCode: StatusCodes.Status500InternalServerError);
        }
    }
}
