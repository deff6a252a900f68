using System.Net;
using Bank.Accounts;
using BankOnOrleans;
using Orleans.Configuration;

// The bank on Orleans. A silo owns a share of the accounts; the front end owns none.
//   dotnet run --project samples/BankOnOrleans -- silo --ZooKeeper localhost:2181
//   dotnet run --project samples/BankOnOrleans -- web --ZooKeeper localhost:2181 --urls http://localhost:5000
await (args is ["silo", ..] ? RunSiloAsync(args) : RunFrontEndAsync(args));

static Task RunSiloAsync(string[] args)
{
    var host = Host.CreateApplicationBuilder(args);
    host.UseOrleans(silo => silo
        .UseDaybookClustering(ZooKeeperOf(host))
        .Configure<ClusterOptions>(NameCluster)
        .Configure<EndpointOptions>(options => options.AdvertisedIPAddress = IPAddress.Loopback)
        // a second one on the machine: --Silo:SiloPort 11112 --Silo:GatewayPort 30001
        .Configure<EndpointOptions>(host.Configuration.GetSection("Silo")));
    host.AddDaybook(book => book.UseBookKeeper(ZooKeeperOf(host)).AddHandlersFrom<Transfer>().OnSilos());
    return host.Build().RunAsync();
}

static Task RunFrontEndAsync(string[] args)
{
    var host = WebApplication.CreateBuilder(args);
    host.UseOrleansClient(client => client.UseDaybookClustering(ZooKeeperOf(host)).Configure<ClusterOptions>(NameCluster));
    host.AddDaybookClient(book => book.AddHandlersFrom<Transfer>());
    var app = host.Build();
    app.MapDaybook(configure: options => options.ExposeAll()).AllowAnonymous(); // the bank has no users
    app.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true); // all silos, on http://localhost:5000/dashboard
    app.MapGet("/accounts/{account}/{currency}", (string account, string currency, IGrainFactory grains) =>
        grains.GetGrain<IAccountGrain>(account).BalanceAsync(currency));
    app.MapPost("/accounts/{account}/{currency}/interest", (string account, string currency, decimal percent, IGrainFactory grains) =>
        grains.GetGrain<IAccountGrain>(account).AddInterestAsync(currency, percent));
    app.MapPost("/salaries/{employer}/{month}/{currency}",
        (string employer, string month, string currency, Dictionary<string, decimal> salaries, IGrainFactory grains) =>
        grains.GetGrain<IPayrollGrain>(employer).PayAsync(month, currency, salaries));
    return app.RunAsync();
}

static string ZooKeeperOf(IHostApplicationBuilder host) => host.Configuration["ZooKeeper"] ?? "localhost:2181";

static void NameCluster(ClusterOptions options) => options.ClusterId = options.ServiceId = "bank-on-orleans";
