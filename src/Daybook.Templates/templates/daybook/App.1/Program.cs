using App._1;
using Daybook.AspNetCore;
using Daybook.Dashboard;
using Daybook.Embedded;
using Daybook.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.AddDaybook(book => book.UseEmbedded("data").AddHandlersFrom<Item>().AddReaction<Notifications>());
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
