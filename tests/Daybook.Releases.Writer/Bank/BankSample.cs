using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Bank;

/// <summary>A request that a Bank has decided or answered.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Key">Its idempotency key; null for a query.</param>
/// <param name="Body">Its body; null for a query.</param>
/// <param name="Answer">The body of the response.</param>
internal sealed record Exchange(string Path, string? Key, string? Body, JsonElement Answer);

/// <summary>The data folder of a release's Bank, the journals that it imported, and what it answered over HTTP.</summary>
internal static class BankSample
{
    public const string Name = "bank";
    public const string Exchanges = "exchanges.json";

    public static async Task RecordAsync(string bank, string folder)
    {
        await ImportAsync(bank, folder, "plain.csv", BankRequests.PlainJournal);
        await ImportAsync(bank, folder, "odd.csv", BankRequests.OddJournal);
        using var server = Start(bank, folder, "--urls", "http://127.0.0.1:0");
        try
        {
            using var client = new HttpClient { BaseAddress = await AddressOfAsync(server) };
            var exchanges = await SendAsync(client).ToListAsync();
            await File.WriteAllTextAsync(Path.Combine(folder, Exchanges), JsonSerializer.Serialize(exchanges));
        }
        finally
        {
            using var stop = Process.Start("kill", ["-TERM", $"{server.Id}"]);
            await server.WaitForExitAsync();
        }
    }

    /// <summary>Keeps the file only if the Bank accepts it.</summary>
    private static async Task ImportAsync(string bank, string folder, string name, string journal)
    {
        var file = Path.Combine(folder, name);
        await File.WriteAllTextAsync(file, journal);
        using var import = Start(bank, folder, "import", file, "--exit");
        await import.StandardOutput.ReadToEndAsync();
        await import.WaitForExitAsync();
        if (import.ExitCode != 0)
            File.Delete(file);
    }

    /// <summary>Leaves out what the Bank turns away with 400, since nothing of that is stored.</summary>
    private static async IAsyncEnumerable<Exchange> SendAsync(HttpClient client)
    {
        foreach (var (i, (path, body)) in BankRequests.Commands.Index())
        {
            using var content = new StringContent(body, Encoding.UTF8, "application/json");
            content.Headers.Add("Idempotency-Key", BankRequests.KeyOf(i));
            using var response = await client.PostAsync(path, content);
            if ((int)response.StatusCode != 400)
                yield return new Exchange(path, BankRequests.KeyOf(i), body, await BodyOfAsync(response));
        }
        var calm = 0;
        await BookReading.UntilAsync("the read models have caught up", async () =>
            (calm = JsonElement.Parse(await client.GetStringAsync("/stats")).GetProperty("lag").GetInt64() == 0 ? calm + 1 : 0) == 20);
        foreach (var path in BankRequests.Queries)
        {
            using var response = await client.GetAsync(path);
            if (response.IsSuccessStatusCode)
                yield return new Exchange(path, null, null, await BodyOfAsync(response));
        }
    }

    private static async Task<JsonElement> BodyOfAsync(HttpResponseMessage response) =>
        JsonElement.Parse(await response.Content.ReadAsStringAsync());

    private static async Task<Uri> AddressOfAsync(Process server)
    {
        while (await server.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is ["Serving", "on", var address, ..])
                return new Uri(address);
        }
        throw new InvalidOperationException("The Bank ended before it served.");
    }

    private static Process Start(string bank, string folder, params string[] arguments) => Process.Start(
        new ProcessStartInfo("dotnet", [bank, .. arguments, "--data", Path.Combine(folder, "book")]) { RedirectStandardOutput = true })!;
}
