using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using Daybook;
using Daybook.Testing;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Bookings.Tests;

/// <summary>The sample's real program, with the test's storage, clock and mail service.</summary>
internal sealed class BookingsApp(string folder, TimeProvider time, string postgres = "") : WebApplicationFactory<Program>
{
    private const string Patience = "00:01:00"; // for slow build machines

    private readonly Mailbox _mailbox = new();

    public IEnumerable<Mail> Mails => _mailbox.Sent;

    public HttpClient Client => field ??= CreateDefaultClient(new Uri("http://localhost/hotels/"));

    /// <summary>Waits for reactions, and for timers that are due.</summary>
    public Task SettleAsync() => Services.GetRequiredService<IDaybook>().WaitUntilSettledAsync(TimeSpan.FromMinutes(1));

    public Task<HttpStatusCode> SignUpAsync(string hotel, string customer) =>
        PostAsync($"{hotel}/customers", new SignUp(customer, $"{customer}@{hotel}.example"));

    public async Task<HttpStatusCode> PostAsync(string path, object? body = null, string? key = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = body is null ? null : JsonContent.Create(body) };
        request.Headers.Add("Idempotency-Key", key ?? $"{Guid.NewGuid()}");
        using var response = await Client.SendAsync(request);
        return response.StatusCode;
    }

    public async Task<BookingRow[]> ListAsync(string path) => (await Client.GetFromJsonAsync<Page>(path))!.Items;

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseSetting("Folder", folder)
        .UseSetting("ConnectionStrings:Bookings", postgres)
        .UseSetting("ReplyTimeout", Patience).UseSetting("Daybook:RequestTimeout", Patience).UseSetting("Daybook:HandlerTimeout", Patience)
        .ConfigureTestServices(services => services.AddSingleton(time).AddSingleton<IMailer>(_mailbox));

    private sealed record Page(BookingRow[] Items);

    private sealed class Mailbox : IMailer
    {
        public ConcurrentQueue<Mail> Sent { get; } = new();

        public Task SendAsync(Mail mail, CancellationToken cancellationToken)
        {
            Sent.Enqueue(mail);
            return Task.CompletedTask;
        }
    }
}
