using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

public sealed record Rent(string Locker, string Label);

public sealed record Unlock(string Locker, int Attempt);

public sealed record Swap(string From, string To);

public sealed record Jam(string Locker);

public sealed record Labeling(string Label);

public sealed record Combination(string Digits);

[EventType("hosting.rented")]
public sealed record Rented(string Label);

public sealed record Locker([Unique("label-taken")] string Label)
{
    public static Locker Create(Rented e) => new(e.Label);
}

public static class LockerHandlers
{
    public static Decision Handle(Rent c, Locker? locker) => Decision.Emit(new Rented(c.Label));

    public static Decision<Combination> Handle(Unlock c, Locker locker) => c.Attempt == 1
        ? Decision.Nothing.Return(new Combination($"for {c.Locker}"))
        : Decision.Reject("wrong-attempt", $"'locker/{c.Locker}' stays shut.");

    public static Decision Handle(Swap c, Locker from, Locker to) => Decision.Nothing;

    public static Decision Handle(Jam c, Locker? locker) => throw new DaybookException(ErrorCode.InvalidArgument, "internal");
}

/// <summary>An application whose keys and unique values have a prefix that its clients must not see.</summary>
public sealed class LockerGateway : IAsyncLifetime
{
    internal Gateway Gateway { get; private set; } = null!;

    public async Task InitializeAsync() => Gateway = await Gateway.StartAsync(
        options => options.TenantOf = context => context.Request.Headers[DaybookHttpOptions.TenantHeader],
        all =>
        {
            var locker = all.MapGroup("/lockers/{name}");
            locker.MapCommand<Labeling, Rent>("", (body, _, request) => new Rent(KeyOf(request), $"internal/{body.Label}"), _ => "/rented");
            locker.MapCommand("/unlock/{attempt}", (_, request) => new Unlock(KeyOf(request), request.Route<int>("attempt")));
            locker.MapCommand("/swap", (_, request) => new Swap(KeyOf(request), KeyOf(request)));
            locker.MapCommand("/jam", (_, request) => new Jam(KeyOf(request)));
            locker.MapGet("", async (string name, long? version, IDaybook book) => new AggregateResult<Locker>(
                await book.ReadAsync<Locker>($"internal/ann/{name}", version is { } at ? new StreamVersion(at) : null)));
            locker.MapPost("/own", async (string name, HttpRequest request, IDaybook book) => new OutcomeResult(await book.SendAsync(
                new Unlock($"internal/{name}", 1), CommandHeaders.IdOf(request), CommandHeaders.OptionsOf(request)))
            {
                ShowsStream = false,
            });
            all.MapCommand<Put, Put>("/puts", (put, _, request) => put with { Jar = $"{request.Tenant}/{request.UserId}" });
            all.MapCommand("/misspelled", (_, request) => new Jam(request.Route("name")));
            all.MapCommand<Labeling, SignIn>("/visits", (body, _) => new SignIn("internal", body.Label));
            all.MapOpenApi();
        },
        replace: services => services.AddOpenApi(),
        book: book => book.AddHandlers(typeof(LockerHandlers)).AddHandlers(typeof(VisitorHandlers)));

    public async Task DisposeAsync() => await Gateway.DisposeAsync();

    internal Task<Answer> PostAsync(string user, string path, string json = "", string? key = null,
        params IEnumerable<(string Name, string Value)> headers) =>
        Gateway.Client.PostAsync($"/daybook/{path}", json, key, headers.Append(NamedUser.As(user)));

    internal Task<Answer> RentAsync(string user, string locker, string label, string? key = null) =>
        PostAsync(user, $"lockers/{locker}", $$"""{"label":"{{label}}"}""", key);

    private static string KeyOf(HttpCommandContext request) => $"internal/{request.UserId}/{request.Route("name")}";
}
