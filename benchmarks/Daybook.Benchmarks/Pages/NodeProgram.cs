using System.Globalization;
using Daybook.Benchmarks.Scenarios;
using Daybook.Dashboard;
using Daybook.Embedded;
using Daybook.Hosting;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Benchmarks.Pages;

/// <summary>A web application with a book, a projection and the dashboard, in a process of its own: this program, started again.</summary>
internal static class NodeProgram
{
    public const string Verb = "node";

    private const string Ready = "serves ";

    public static ServerProcess Start(string folder, int partitions) => ServerProcess.Start(
        "dotnet", ["exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Benchmarks.dll"), Verb, folder, $"{partitions}"]);

    /// <summary>Waits until the node has opened its book. It has answered no request by then.</summary>
    /// <returns>The address of its dashboard.</returns>
    public static async Task<Uri> DashboardOfAsync(ServerProcess node) => new((await node.ReadLineAsync(Ready))[Ready.Length..]);

    public static async Task<int> RunAsync(string[] args)
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.AddDaybook(book => book.UseEmbedded(args[0]).UseAccounts().AddProjection<AccountTotals, AccountTotal>()
            .Configure(options => options.Partitions = int.Parse(args[1], CultureInfo.InvariantCulture)));
        await using var app = builder.Build();
        app.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true);
        await app.StartAsync();
        await app.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        Console.WriteLine($"{Ready}{app.Urls.Single()}/dashboard/");
        await app.WaitForShutdownAsync();
        return 0;
    }
}
