using App._1;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration.GetSection("Daybook");
builder.AddDaybook(book =>
{
    // With ConnectionStrings:Daybook, any number of replicas share a book in PostgreSQL. Without it, the book is in a folder.
    // The Dockerfile empties Daybook:Folder, so that a container never keeps the book on its own disk by accident.
    var folder = settings["Folder"] ?? "data";
    if (string.IsNullOrEmpty(builder.Configuration.GetConnectionString("Daybook")) && folder.Length > 0)
        book.UseEmbedded(folder);
    else
        book.UsePostgres(builder.Configuration, "Daybook").OnReplicas();

    // Choose Daybook:Partitions before the first start: as many as the owner may ever have cores. With 1 or 2 cores, 2 is faster than 8.
    book.Configure(options => settings.Bind(options)).AddHandlersFrom<Item>().AddReaction<Notifications>();

    // Lets you filter, sort and sum items. A query includes every command that was acknowledged before it.
    book.AddReadModel<Item>();

    // A reaction or projection that parks on an unknown error is tried again after 1, 4, 16, 64 and 256 minutes.
    book.ConfigureProjections(options => options with { RetriesAfterParking = 5 });

    // For support and BI tools: select * from daybook.projection_events, or from projection_events in data/read-models.db
    book.AddEventsTable();
});

// Validates bearer tokens from your identity provider. Set Authority and ValidAudience in the section Authentication:Schemes:Bearer.
builder.Services.AddAuthentication().AddJwtBearer(options => options.TokenValidationParameters.ValidateAudience = true);
builder.Services.AddAuthorization();
var app = builder.Build();

// POST /daybook/commands/Add with an Idempotency-Key, GET /daybook/aggregates/item/nail
// Only what is exposed here is served.
var gateway = app.MapDaybook(configure: options => options.Expose<Add>().Expose<Item>());

// GET /daybook/items lists the items with the highest counts.
gateway.MapGet("/items", async (IReadModel<Item> items) => (await items.Query().OrderByDescending(item => item.Count).PageAsync(20)).Items);

// Outside Development, a request without a valid token gets 401. To opt out, set Daybook:AllowAnonymous to true.
if (!app.Configuration.GetValue("Daybook:AllowAnonymous", defaultValue: app.Environment.IsDevelopment()))
{
    gateway.RequireAuthorization();
    if (!app.Configuration.GetSection("Authentication").Exists())
        app.Logger.LogWarning("The gateway rejects all requests. Configure Authentication:Schemes:Bearer, or set Daybook:AllowAnonymous");
}
else
{
    gateway.AllowAnonymous();
}

// http://localhost:5000/dashboard; outside Development it needs a policy, or a token in the setting Daybook:Dashboard:Token
app.MapDaybookDashboard();

// /health is for the load balancer, /health/live for restarts, and /health/progress for alerts on failing reactions and dead letters.
app.MapHealthChecks("/health", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/health/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/health/progress", new() { Predicate = check => check.Tags.Contains("progress") });
await app.RunAsync();
