using System.Net.Http.Json;
using Daybook.AspNetCore;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary><c>daybook outcome</c> derives the same command ids from idempotency keys as the HTTP gateway.</summary>
public sealed class ToolOutcomeTests
{
    [Fact]
    public async Task Outcome_is_found_by_the_key_user_and_tenant_of_its_request()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add, app =>
        {
            app.MapDaybook();
            app.MapDaybookDashboard();
        });
        var version = 0;
        foreach (var (user, tenant) in new (string?, string?)[] { (null, null), ("ada", null), (null, "north"), ("ada", "north") })
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/daybook/commands/Order");
            request.Content = JsonContent.Create(new Order("ink", 1));
            request.Headers.Add("Idempotency-Key", "order-1");
            List<string> words = ["outcome", "order-1", "--book", $"{shop.Address}"];
            Scope(Users.Header, "--user", user);
            Scope("X-Tenant-Id", "--tenant", tenant);
            using var response = await shop.Client.SendAsync(request);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());

            Assert.Contains($"has version {++version}.", (await ToolAsync([.. words])).Output, StringComparison.Ordinal);

            void Scope(string header, string option, string? value)
            {
                if (value is null)
                    return;
                request.Headers.Add(header, value);
                words.AddRange([option, value]);
            }
        }
    }
}
