using System.ComponentModel;
using System.Text.Json.Serialization;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Daybook.Hosting.Tests.Http;

public enum Speed { Normal, NextDay }

[Flags]
public enum Care { Cold = 1, Fragile = 2 }

public readonly record struct Fee(decimal Amount, string Currency = "EUR");

public sealed record CrateId(Guid Value);

[JsonDerivedType(typeof(Box), "box")]
public abstract record Wrapping;

public sealed record Box : Wrapping { public int Walls { get; init; } }

/// <summary>Has a member of each kind that a body can get wrong.</summary>
public sealed record Ship(string Parcel, string? Note)
{
    public Speed ShippingSpeed { get; init; }
    public int Pieces { get; init; } = 1;
    [DefaultValue(false)] public bool IsInsured { get; init; }
    public Fee? Fee { get; init; }
    public Care? Care { get; init; }
    public double? Weight { get; init; }
    public Wrapping? Wrapping { get; init; }
    public string[] Labels { get; init; } = [];
    public List<string?> Hints { get; init; } = [];
    public Dictionary<Speed, List<Speed>> Fallbacks { get; init; } = [];
    public Dictionary<string, string> Marks { get; init; } = [];
}

public sealed record Stack(Guid? ByGuid, DateOnly? ByDay, Speed? BySpeed, decimal? ByPrice, CrateId? ById);

public sealed record Route(Guid Van, DateOnly Day);

[InternalCommand]
public sealed record Expire(string Parcel);

[EventType("hosting.shipped")]
public sealed record Shipped(Speed ShippingSpeed, string? Note);

public sealed record Parcel(Speed ShippingSpeed, string? Note)
{
    public static Parcel Create(Shipped e) => new(e.ShippingSpeed, e.Note);

    public Parcel Apply(Shipped e) => this with { ShippingSpeed = e.ShippingSpeed, Note = e.Note };
}

public sealed record Crate(int Amount) { public static Crate Create(PutIn e) => new(e.Amount); }

[EventType("hosting.routed"), Tag("tour", nameof(Van), nameof(Day))]
public sealed record Routed(Guid Van, DateOnly Day, int Amount);

public sealed record Tour(int Amount) { public static Tour Create(Routed e) => new(e.Amount); }

public sealed record Waybill(Speed ShippingSpeed, string Summary);

public static class ParcelHandlers
{
    public static Decision<Waybill> Handle(Ship c, Parcel? parcel, CommandContext context) => Decision
        .Emit(new Shipped(c.ShippingSpeed, c.Note)).Return(new Waybill(c.ShippingSpeed, $"{c.Pieces} {c.Fee?.Currency}{context.Tenant}"));

    public static Decision Handle(Stack c, Crate? byGuid, Crate? byDay, Crate? bySpeed, Crate? byPrice, Crate? byId) =>
        Decision.On(c.ByGuid ?? c.ByDay ?? c.BySpeed ?? c.ByPrice ?? (object)c.ById!).Emit(new PutIn(1));

    public static Decision Handle(Route c, [KeyedBy(nameof(Route.Van), nameof(Route.Day))] Tour? tour) =>
        Decision.Emit(new Routed(c.Van, c.Day, 1));

    public static Decision Handle(Expire c, Parcel? parcel) => Decision.Nothing;
}

/// <summary>A gateway that the tests of a class share, each with aggregates of its own.</summary>
public sealed class SharedGateway : IAsyncLifetime
{
    internal Gateway Gateway { get; private set; } = null!;

    /// <summary>The status with which <c>/daybook/offers</c> refuses bodies; null to accept them.</summary>
    internal int? Refusal { get; set; }

    public async Task InitializeAsync() => Gateway = await Gateway.StartAsync(
        options => options.Creates<Ship>().TenantOf = context => context.Request.Headers[DaybookHttpOptions.TenantHeader],
        all =>
        {
            all.MapCommand<Put, Put>("/offers",
                (put, _) => Refusal is { } status ? throw new HttpProblemException(status, "No", "No.") : put);
            all.MapCommand<Contents, Put>("/jars", (contents, id) => new Put($"{id}", contents.Amount), put => $"/jars/\u00fc/{put.Jar}");
            all.MapGet("/mine", async (string? user, IDaybook book) => new AggregateResult<Jar>(await book.ReadAsync<Jar>($"{user}/jar")));
            all.MapPost("/own", async (HttpRequest request, Put put, IDaybook book) =>
            {
                var options = CommandHeaders.OptionsOf(request) with { Tenant = request.Headers[DaybookHttpOptions.TenantHeader] };
                return new OutcomeResult(await book.SendAsync(put, CommandHeaders.IdOf(request), options));
            });
        },
        book: book => book.AddHandlers(typeof(ParcelHandlers)).AddHandlers(typeof(VisitorHandlers)));

    public async Task DisposeAsync() => await Gateway.DisposeAsync();
}
