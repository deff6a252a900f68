using System.CommandLine;
using Daybook.AspNetCore;
using Daybook.Bookie;
using Daybook.Cli;
using Daybook.Compatibility.Tests.Pinned;
using Daybook.Dashboard;
using Daybook.Hosting;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Compatibility.Tests;

/// <summary>The command lines and HTTP routes of the last release still exist. Bank.Tests checks those of the Bank.</summary>
public sealed class ReleasedInterfaceTests
{
    [Fact]
    public void Tool_keeps_its_commands() =>
        ReleasedLists.ExpectKept("daybook.commands.txt", CommandLines.Of("daybook", DaybookTool.Create(_ => null, null)));

    [Fact]
    public void Bookie_keeps_its_commands() => ReleasedLists.ExpectKept(
        "bookie.commands.txt", CommandLines.Of("bookie", BookieProgram.Commands(TextWriter.Null, TextWriter.Null)));

    [Fact]
    public async Task Gateway_keeps_its_routes()
    {
        await using var app = Application();
        var gateway = app.MapDaybook();
        gateway.MapEvents();
        gateway.MapReadTogether();
        ReleasedLists.ExpectKept("gateway.routes.txt", Routes.Of(app));
    }

    [Fact]
    public async Task Dashboard_keeps_its_routes()
    {
        await using var app = Application();
        app.MapDaybookDashboard(configure: options => options.ActionPolicy = "operators");
        ReleasedLists.ExpectKept("dashboard.routes.txt", Routes.Of(app));
    }

    [Fact]
    public void Removed_or_newly_required_parts_are_breaks_and_additions_are_not()
    {
        var before = new Command("tool")
        {
            new Command("run") { new Argument<string>("name"), new Option<bool>("--dry"), new Option<int>("--count") },
        };
        var after = new Command("tool")
        {
            new Command("run") { new Argument<string>("name"), new Option<int>("--count") { Required = true }, new Option<int>("--new") },
            new Command("other") { new Argument<string>("needed") },
        };

        Assert.Equal(["gone: tool run --dry", "now required: tool run --count=VALUE"],
            ReleasedLists.Breaks([.. CommandLines.Of("tool", before)], [.. CommandLines.Of("tool", after)]));
    }

    private static WebApplication Application()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(AccountHandlers)));
        return builder.Build();
    }
}
