using System.Net;
using System.Net.Http.Json;
using Daybook.AspNetCore;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests;

public sealed record Reserve(string Item, string From);

public sealed record Collect(string Item);

[EventType("shop.reserved.v1", ChangesState = false)]
public sealed record Reserved(string From);

/// <summary>A shop whose gateways record users. A reservation leads to a move by a reaction, and to a timer whose command is
/// rejected.</summary>
public static class SupportDesk
{
    public const string Correlation = "cart/7", Scoped = "/scoped";

    public static Decision Handle(Reserve c, Stock item, CommandContext context) =>
        Decision.Emit(new Reserved(c.From)).Schedule(new Collect(c.Item), context.Time, "collect");

    public static Decision Handle(Collect c, Stock item) => Decision.Reject("closed", "The shop is closed.");

    internal static Task<RunningShop> StartAsync() => RunningShop.StartAsync(Users.Add,
        app =>
        {
            app.MapDaybook(configure: options => options.LeaveTenant().RecordUser = true);
            app.MapDaybook("/plain", options => options.LeaveTenant());
            app.MapDaybook(Scoped, options => options.SeparateTenants(context => context.Request.Headers["X-Tenant-Id"]).RecordUser = true);
            app.MapDaybookDashboard();
        },
        configure: book => book.AddHandlers(typeof(SupportDesk)).AddHandlers(typeof(RejectedCommandTests.ReaderHandlers))
            .AddEvent<Reserved>().AddReaction<Restock>().AddTimers());

    internal static async Task<HttpStatusCode> PostAsync<T>(
        this RunningShop shop, T command, string key, string gateway = "/daybook", params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{gateway}/commands/{typeof(T).Name}");
        request.Content = JsonContent.Create(command);
        foreach (var (name, value) in headers.Append(("Idempotency-Key", key)))
            request.Headers.Add(name, value);
        using var response = await shop.Client.SendAsync(request);
        return response.StatusCode;
    }

    /// <summary>Has amy reserve ink in a tenant's scope, and waits for what follows.</summary>
    internal static async Task ReserveAsync(this RunningShop shop, string tenant)
    {
        (string, string)[] sender = [(Users.Header, "amy"), ("X-Tenant-Id", tenant)];
        await shop.PostAsync(new Order("ink", 1), "ink", Scoped, sender);
        await shop.PostAsync(new Order("depot", 9), "depot", Scoped, sender);
        Assert.Equal(HttpStatusCode.OK,
            await shop.PostAsync(new Reserve("ink", "depot"), "reserve/1", Scoped, [.. sender, ("X-Correlation-Id", Correlation)]));
        var book = shop.Book.ForTenant(tenant);
        await Wait.UntilAsync(
            async () => (await book.RejectionsOfAsync<Stock>("ink")).Commands.Count == 2, "the reaction and the timer have ended");
    }

    /// <summary>Moves two pieces, and then more than there are.</summary>
    [Reaction("restock")]
    public sealed class Restock : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Reserved;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var from = ((Reserved)context.Event).From;
            await context.SendAsync(new Move(from, "ink", 2), "some", cancellationToken: cancellationToken);
            await context.SendAsync(new Move(from, "ink", 50), "more", cancellationToken: cancellationToken);
        }
    }
}
