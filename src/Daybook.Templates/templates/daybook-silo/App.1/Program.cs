using App._1;
using Daybook.AspNetCore;
using Daybook.BookKeeper;
using Daybook.Dashboard;
using Daybook.Hosting;
using Daybook.Orleans;
using Orleans.Configuration;

// Each process owns a share of the book and takes every request. Start several; on one machine, each with ports of its own:
//   dotnet run --project App.1 -- --urls http://localhost:5001 --Silo:SiloPort 11112 --Silo:GatewayPort 30001
var builder = WebApplication.CreateBuilder(args);
var zooKeeper = builder.Configuration["ZooKeeper"] ?? "localhost:2181";
builder.UseOrleans(silo => silo
    .UseDaybookClustering(zooKeeper)
    .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = "App.1")
    .Configure<EndpointOptions>(builder.Configuration.GetSection("Silo")));
builder.AddDaybook(book => book.UseBookKeeper(zooKeeper).AddHandlersFrom<Item>().AddReaction<Notifications>().OnSilos()
    // A reaction or projection that parks on an unknown error is tried again after 1, 4, 16, 64 and 256 minutes.
    .ConfigureProjections(options => options with { RetriesAfterParking = 5 }));

// Validates bearer tokens from your identity provider. Set Authority and ValidAudience in the section Authentication:Schemes:Bearer.
builder.Services.AddAuthentication().AddJwtBearer(options => options.TokenValidationParameters.ValidateAudience = true);
builder.Services.AddAuthorization();
var app = builder.Build();

// POST /daybook/commands/Add with an Idempotency-Key, GET /daybook/aggregates/item/nail
// Only what is exposed here is served.
var gateway = app.MapDaybook(configure: options => options.Expose<Add>().Expose<Item>());

// Outside Development, a request without a valid token gets 401. To opt out, set Daybook:AllowAnonymous to true.
if (!app.Configuration.GetValue("Daybook:AllowAnonymous", defaultValue: app.Environment.IsDevelopment()))
{
    gateway.RequireAuthorization();
    if (!app.Configuration.GetSection("Authentication").Exists())
        app.Logger.LogWarning("The gateway rejects all requests. Configure Authentication:Schemes:Bearer, or set Daybook:AllowAnonymous");
}

// http://localhost:5000/dashboard; outside Development it needs a policy, or a token in the setting Daybook:Dashboard:Token
app.MapDaybookDashboard();

// The first is for the load balancer. The second is for alerts: it shows failing reactions and dead letters.
app.MapHealthChecks("/health", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/health/progress", new() { Predicate = check => check.Tags.Contains("progress") });
await app.RunAsync();
