using System.Net;
using System.Text;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Dashboard.Tests;

/// <summary>Who gets the page.</summary>
public sealed class ProtectionTests
{
    private const string Production = "Production";
    private static readonly string s_token = $"{Guid.NewGuid():N}";

    [Theory]
    [InlineData("Host", "evil.example")]
    [InlineData("X-Forwarded-For", "203.0.113.9")]
    [InlineData("Forwarded", "for=203.0.113.9")]
    public async Task In_development_only_browsers_of_this_machine_get_it_until_the_program_has_chosen(string header, string value)
    {
        await using var shop = await RunningShop.StartAsync();

        var answer = await SendAsync(shop, header, value);

        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains("RequireAuthorization", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await shop.Client.GetAsync("api/overview")).StatusCode);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Behind_a_plain_nginx_it_is_closed_outside_development_until_there_is_a_token()
    {
        await DebianTool.RequireAsync("/usr/sbin/nginx", "nginx");
        await using var shop = await RunningShop.StartAsync(environment: Production, map: app =>
        {
            app.MapDaybookDashboard();
            app.MapDaybookDashboard("/locked", options => options.Token = s_token);
        });
        using var folder = new TemporaryFolder();
        using var ports = new FreePorts();
        var port = ports.Take();
        await using var nginx = await StartNginxAsync(folder, port, shop.Address);
        using var visitor = new ApiClient(new Uri($"http://127.0.0.1:{port}"));

        var closed = (await visitor.GetAsync("/dashboard/api/overview")).Problem(403);
        Assert.All(["RequireAuthorization", "Daybook:Dashboard:Token", "AllowLocalRequests", "AllowAnonymous"],
            way => Assert.Contains(way, closed, StringComparison.Ordinal));
        Assert.Equal(401, (await visitor.GetAsync("/locked/api/overview")).Status);
        Assert.Equal(200, (await visitor.GetAsync("/locked/api/overview", ("Authorization", $"Bearer {s_token}"))).Status);
    }

    [Fact]
    public async Task Token_of_the_configuration_admits_browsers_and_the_tool()
    {
        await using var shop = await RunningShop.StartAsync(builder => builder.Configuration["Daybook:Dashboard:Token"] = s_token,
            app => app.MapDaybookDashboard().AllowAnonymous(), environment: Production);
        foreach (var wrong in new[] { "", $"Bearer {s_token}x", "Basic !", Basic("ada:wrong") })
        {
            var refused = await SendAsync(shop, "Authorization", wrong);
            Assert.Equal((HttpStatusCode.Unauthorized, "Basic"), (refused.StatusCode, refused.Headers.WwwAuthenticate.Single().Scheme));
        }
        foreach (var right in new[] { $"Bearer {s_token}", Basic($"ada:{s_token}") })
            Assert.Equal(HttpStatusCode.OK, (await SendAsync(shop, "Authorization", right)).StatusCode);

        static string Basic(string text) => $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(text))}";
    }

    [Fact]
    public async Task Outside_development_local_requests_need_an_opt_out_and_a_token_must_be_long()
    {
        await using var shop = await RunningShop.StartAsync(environment: Production, map: app =>
        {
            app.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true);
            app.MapDaybookDashboard("/closed");
            Assert.Contains("at least 16", Assert.Throws<DaybookException>(
                () => app.MapDaybookDashboard("/weak", options => options.Token = "short")).Message, StringComparison.Ordinal);
        });
        Assert.Equal(HttpStatusCode.OK, (await shop.Client.GetAsync("api/overview")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync(shop, "X-Forwarded-For", "203.0.113.9")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await shop.Client.GetAsync("/closed/api/overview")).StatusCode);
    }

    [Fact]
    public async Task Everybody_gets_it_where_the_application_allows_that()
    {
        await using var shop = await RunningShop.StartAsync(map: app => app.MapDaybookDashboard().AllowAnonymous());
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(shop, "X-Forwarded-For", "203.0.113.9")).StatusCode);
    }

    [Fact]
    public async Task Page_that_is_open_to_everybody_keeps_the_policy_of_its_actions()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add,
            app => app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators).AllowAnonymous());
        Assert.Equal(HttpStatusCode.Forbidden, (await shop.ActAsync("settle", "no JSON", user: null)).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await shop.ActAsync("settle", "no JSON")).StatusCode);
    }

    [Fact]
    public async Task Policy_of_the_application_decides_about_all_of_it()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add,
            app => app.MapDaybookDashboard().RequireAuthorization(Users.Operators));
        foreach (var address in new[] { "", "assets/dashboard.js", "api/overview", "api/streams", "api/history", "api/actions" })
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await shop.Client.GetAsync(address)).StatusCode);
            Assert.Equal(HttpStatusCode.OK, (await SendAsync(shop, Users.Header, "ada", address)).StatusCode);
        }
    }

    private static async Task<ServerProcess> StartNginxAsync(TemporaryFolder folder, int port, Uri upstream)
    {
        string[] buffers = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        await File.WriteAllTextAsync(folder["nginx.conf"], $$"""
            daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
            http {
                access_log off; {{string.Concat(buffers.Select(buffer => $"{buffer}_temp_path {buffer}; "))}}
                server { listen 127.0.0.1:{{port}}; location / { proxy_pass http://{{upstream.Authority}}; } }
            }
            """);
        var nginx = ServerProcess.Start("/usr/sbin/nginx", ["-e", "stderr", "-p", folder.Path, "-c", folder["nginx.conf"]]);
        await Wait.UntilAsync(() => nginx.HasExited || Listeners.Of(nginx.Id).Count > 0, "nginx listened");
        Assert.False(nginx.HasExited, nginx.OutputTail);
        return nginx;
    }

    private static async Task<HttpResponseMessage> SendAsync(RunningShop shop, string header, string value, string address = "api/overview")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        request.Headers.TryAddWithoutValidation(header, value);
        return await shop.Client.SendAsync(request);
    }
}
