using System.IO.Compression;
using System.Text.Json;
using Bank.Tests.Running;

namespace Bank.Tests.Releases;

/// <summary>Data folders that the Bank of each release wrote, some with names and amounts that are not accepted any more.</summary>
[Integration]
public sealed class EarlierBankTests : IDisposable
{
    private const string Preview = "0.1.0-preview";
    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Releases =>
    [
        .. Directory.GetFiles(Checkout.PathOf("tests", "Releases"), "bank.zip", SearchOption.AllDirectories)
            .Select(archive => new FileInfo(archive).Directory!.Parent!.Name),
    ];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Retries_and_queries_get_the_answers_of_the_release(string release)
    {
        Unpack(release);
        var exchanges = JsonSerializer.Deserialize<Exchange[]>(await File.ReadAllTextAsync(_folder["exchanges.json"]))!;
        await using var bank = await RunningBank.StartAsync(data: _folder["book"]);

        foreach (var (path, key, body, recorded) in exchanges)
        {
            var answer = body is null ? await bank.GetAsync(path) : await bank.PostAsync(path, body, key);
            Assert.Equal($"{path} {body}: {Essence(recorded)}", $"{path} {body}: {Essence(answer.Body)}");
        }
        foreach (var list in (string[])["/accounts", "/entries", "/stats"])
            Assert.Equal(200, (await bank.GetAsync(list)).Status);
        await Wait.UntilAsync(async () => (await bank.GetAsync("/stats")).Body.GetProperty("lag").GetInt64() == 0, "the lag was 0");
        var trial = (await bank.GetAsync("/trial-balance")).Body.EnumerateArray();
        Assert.Equal(["0"], trial.Select(line => line.GetProperty("difference").GetString()).Distinct());
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Read_models_are_rebuilt_from_its_events_and_pass_the_audit(string release)
    {
        Unpack(release);
        var stored = await RunAsync("balances", "--csv");
        Assert.Contains("everything agrees", await RunAsync("audit"), StringComparison.Ordinal);
        foreach (var file in Directory.GetFiles(_folder["book"], "read-models.db*"))
            File.Delete(file);

        Assert.Equal(stored, await RunAsync("balances", "--csv"));
        Assert.Contains("everything agrees", await RunAsync("audit"), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Statements_go_by_the_dates_of_its_entries_and_end_with_its_balances(string release)
    {
        Unpack(release);
        await using var bank = await RunningBank.StartAsync(data: _folder["book"]);

        var march = (await bank.GetAsync("/statements/alice?date=2024-03-31")).Body;
        Assert.Equal("Plain", Assert.Single(march.GetProperty("lines").EnumerateArray()).GetProperty("description").GetString());
        Assert.Equal(("0.00", "-1.00"), (AmountOf(march, "opening"), AmountOf(march, "closing")));
        var all = (await bank.GetAsync("/statements/alice?date=9999-12-31")).Body;
        Assert.Equal(AmountOf((await bank.GetAsync("/accounts/alice")).Body, "balances"), AmountOf(all, "closing"));

        static string? AmountOf(JsonElement holder, string member) => holder.GetProperty(member)[0].GetProperty("amount").GetString();
    }

    [Fact]
    public async Task Journal_that_was_imported_under_earlier_rules_can_be_imported_again()
    {
        Unpack(Preview);
        Assert.Contains("0 new entries, 2 were there already",
            await RunAsync("import", _folder["plain.csv"], _folder["odd.csv"], "--exit"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Account_with_a_name_of_earlier_rules_stays_usable_while_new_data_follows_the_current_rules()
    {
        Unpack(Preview);
        await using var bank = await RunningBank.StartAsync(data: _folder["book"]);

        Assert.Equal(200, await PostAsync("/withdrawals", """{"account":"soft\u00ADhyphen","currency":"E\u200BUR","amount":"7"}"""));
        Assert.Equal(200, await PostAsync("/transfers", """{"from":"a/../b","to":"bob","currency":"EUR","amount":"1"}"""));
        Assert.Equal(200, (await bank.GetAsync("/accounts?after=soft%C2%ADhyphen")).Status);
        Assert.Equal(400, await PostAsync("/accounts", """{"account":"new\u00ADname","currencies":["EUR"]}"""));
        Assert.Equal(400, await PostAsync("/accounts", """{"account":"new","currencies":["E\u200BUR"]}"""));
        Assert.Equal(400, await PostAsync("/deposits", """{"account":"alice","currency":"EUR","amount":"0.001"}"""));

        async Task<int> PostAsync(string path, string body) => (await bank.PostAsync(path, body)).Status;
    }

    /// <summary>An answer without the wording and the trace id of a problem.</summary>
    private static string Essence(JsonElement answer) => answer.ValueKind == JsonValueKind.Object && answer.TryGetProperty("status", out _)
        ? string.Join(' ', answer.EnumerateObject().Where(field => field.Name is "status" or "outcome" or "reason" or "commandId")
            .Select(field => $"{field.Value}").Order(StringComparer.Ordinal))
        : JsonSerializer.Serialize(answer);

    private void Unpack(string release) =>
        ZipFile.ExtractToDirectory(Checkout.PathOf("tests", "Releases", release, "books", "bank.zip"), _folder.Path);

    private async Task<string> RunAsync(params string[] words)
    {
        var (code, output, error) = await InProcess.RunAsync([.. words, "--data", _folder["book"]]);
        Assert.True(code == 0, output + error);
        return output;
    }

    private sealed record Exchange(string Path, Guid? Key, string? Body, JsonElement Answer);
}
