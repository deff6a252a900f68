using System.Net;
using App._1;
using OpenTelemetry;
using Orleans.Configuration;

// Each silo owns a share of the book and takes every request. README.md shows how to start several.
var builder = WebApplication.CreateBuilder(args);
var (zooKeeper, postgres) = (Required("ZooKeeper"), Required("ConnectionStrings:ReadModels"));
builder.UseOrleans(silo => silo
    .UseDaybookClustering(zooKeeper)
    .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = "App.1")
    .Configure<EndpointOptions>(options =>
    {
        options.SiloPort = builder.Configuration.GetValue("Silo:SiloPort", options.SiloPort);
        // Silos authenticate each other with a certificate that is kept in the book. Orleans clients would need UseTls.
        options.GatewayPort = 0;
        if (builder.Configuration["Silo:AdvertisedIPAddress"] is { Length: > 0 } address)
            options.AdvertisedIPAddress = IPAddress.Parse(address);
    }));
builder.AddDaybook(book => book
    // Each entry is written to three bookies, and a command is acknowledged when two have it on disk.
    .UseBookKeeper(zooKeeper, ensemble: 3, writeQuorum: 3, ackQuorum: 2).OnSilos()
    .UsePostgresProjections(postgres).UseSubjectKeys(new PostgresSubjectKeyStore(postgres))
    // Choose Daybook:Partitions before the first start: at least as many as you will have silos.
    .Configure(options => builder.Configuration.GetSection("Daybook").Bind(options))
    .AddHandlersFrom<Item>().AddReadModel<Item>().AddReaction<Notifications>()
    // A reaction or projection that parks on an unknown error is tried again after 1, 4, 16, 64 and 256 minutes.
    .ConfigureProjections(options => options with { RetriesAfterParking = 5 }));

// Sends metrics, traces and logs to your OpenTelemetry collector.
if (!string.IsNullOrEmpty(builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"]))
{
    builder.Services.AddOpenTelemetry().UseOtlpExporter()
        .WithMetrics(metrics => metrics.AddMeter("Daybook", "Daybook.*", "Microsoft.AspNetCore.Hosting", "System.Runtime"))
        .WithTracing(tracing => tracing.AddSource("Daybook", "Microsoft.AspNetCore"));
}

// Validates bearer tokens from your identity provider. Set Authority and ValidAudience in the section Authentication:Schemes:Bearer.
builder.Services.AddAuthentication().AddJwtBearer(options => options.TokenValidationParameters.ValidateAudience = true);
builder.Services.AddAuthorization();
var app = builder.Build();

// POST /daybook/commands/Add with an Idempotency-Key, GET /daybook/aggregates/item/nail
// Only what is exposed here is served.
var gateway = app.MapDaybook(configure: options => options.Expose<Add>().Expose<Item>());

// The read model is in PostgreSQL, so every silo can query it.
var queries = app.MapGroup("/items");
queries.MapGet("/{key}", async (string key, IReadModel<Item> items) =>
    await items.GetAsync(key) is { } item ? Results.Ok(item) : Results.NotFound());

// Outside Development, a request without a valid token gets 401. To opt out, set Daybook:AllowAnonymous to true.
if (!app.Configuration.GetValue("Daybook:AllowAnonymous", defaultValue: app.Environment.IsDevelopment()))
{
    gateway.RequireAuthorization();
    queries.RequireAuthorization();
    if (!app.Configuration.GetSection("Authentication").Exists())
        app.Logger.LogWarning("The gateway rejects all requests. Configure Authentication:Schemes:Bearer, or set Daybook:AllowAnonymous");
}
else
{
    gateway.AllowAnonymous();
}

// http://localhost:5001/dashboard; outside Development it needs a policy, or a token in the setting Daybook:Dashboard:Token
app.MapDaybookDashboard();

// /health is for the load balancer, /health/live for restarts, and /health/progress for alerts on failing reactions and dead letters.
app.MapHealthChecks("/health", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/health/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/health/progress", new() { Predicate = check => check.Tags.Contains("progress") });
await app.RunAsync();

string Required(string setting) => builder.Configuration[setting] is { Length: > 0 } value
    ? value
    : throw new InvalidOperationException($"The setting '{setting}' is missing. See README.md.");
