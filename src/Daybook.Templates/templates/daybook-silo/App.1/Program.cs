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
builder.AddDaybook(book => book.UseBookKeeper(zooKeeper).AddHandlersFrom<Item>().AddReaction<Notifications>().OnSilos());
var app = builder.Build();

// POST /daybook/commands/Add with an Idempotency-Key, GET /daybook/aggregates/item/nail
// Only what is exposed here is served. Add .RequireAuthorization() before you deploy.
app.MapDaybook(configure: options => options.Expose<Add>().Expose<Item>());

// http://localhost:5000/dashboard; outside Development it needs a policy, or a token in the setting Daybook:Dashboard:Token
app.MapDaybookDashboard();

// The first is for the load balancer. The second is for alerts: it shows failing reactions and dead letters.
app.MapHealthChecks("/health", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/health/progress", new() { Predicate = check => check.Tags.Contains("progress") });
await app.RunAsync();
